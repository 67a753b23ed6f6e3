import { useLayoutEffect, useRef } from 'preact/hooks'

/**
 * Shows why an action failed, and scrolls a new message into view. It is rendered even when empty, so that screen readers
 * announce a new message.
 */
export function ErrorMessage({ text }: { text: string }) {
  const line = useRef<HTMLParagraphElement>(null)
  useLayoutEffect(() => {
    if (text) line.current!.scrollIntoView({ block: 'nearest' })
  }, [text])
  return (
    <p ref={line} class="error" role="alert">
      {text}
    </p>
  )
}
