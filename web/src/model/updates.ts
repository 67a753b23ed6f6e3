// Keeps the store up to date: fetches changes from the source, and advances the displayed time.
import { setTimeOrigin } from '../text/format'
import { updateMoney } from './moneyRequests'
import type { Store } from './store'
import { syncUrl } from './urlState'

const updateInterval = 200 // minimum time between two updates, in ms
const pollInterval = 5000 // in ms; polling notices a node that has stopped sending events

/** Updates the timeline whenever the source reports a change. */
export function startUpdates(store: Store): void {
  let updating = false
  let loaded = false
  let updateRequested = false
  const update = async () => {
    const { network, time } = store.source
    // A hidden tab does not update, unless it shows a scenario on real nodes, whose report is served only briefly.
    if (updating || (document.hidden && (time || !network?.scenario))) {
      updateRequested = true
      return
    }
    updating = true
    updateRequested = false
    try {
      await store.timeline.update()
      void updateMoney(store) // a wallet's first search takes a while
      if (store.source.applyEvent) setTimeOrigin(store.source.network?.scenario?.zero ?? store.timeline.startTime)
      if (!loaded) syncUrl(store) // the URL refers to times and nodes, which are unknown before the first update
      loaded = true
    } catch {
      // the timeline has kept the failure
    }
    store.notify()
    window.setTimeout(() => {
      updating = false
      // In a hidden tab, Chrome runs intervals only once a minute, but not a timeout that follows a response.
      if (updateRequested || document.hidden) void update()
    }, updateInterval)
  }
  document.addEventListener('visibilitychange', () => void update())
  store.source.subscribe(
    () => void update(),
    (connected) => connected || void update(),
  )
  void update()
  window.setInterval(() => void update(), pollInterval)
}

/** Advances the selected time during a replay, and re-renders a live view periodically so that it keeps scrolling. */
export function startClock(store: Store): void {
  let last = performance.now()
  const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)')
  const step = () => {
    const now = performance.now()
    const { view } = store
    if (view.playing > 0 && view.at !== 'live') store.seek(view.at + (now - last) * view.playing)
    else if (view.at === 'live' && !document.hidden && now - store.lastNotified > 400) store.notify()
    last = now
    window.setTimeout(step, view.playing > 0 ? (reducedMotion.matches ? 500 : 60) : reducedMotion.matches ? 1000 : 500)
  }
  step()
}
