// Starts Firefox and WebKitGTK through WebDriver, with reduced motion. WebKitGTK needs an X display.
// Both drivers are named here, so Selenium never runs its manager, which would download them and send statistics.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Builder, type WebDriver } from 'selenium-webdriver'
import firefox from 'selenium-webdriver/firefox'
import remote from 'selenium-webdriver/remote'
import { tempFolder } from '../helpers/tempFolder'

/** Returns an environment with an empty home directory, and none of the user's settings. */
function cleanEnvironment() {
  const { PATH = '', DISPLAY = '', XAUTHORITY = '' } = process.env
  const home = tempFolder('browser')
  // With C.UTF-8, WebKitGTK reports the language "C", which Intl refuses.
  return { PATH, DISPLAY, XAUTHORITY, HOME: home, TMPDIR: home, LANG: 'en_US.UTF-8' }
}

export async function startFirefox(): Promise<WebDriver> {
  const options = new firefox.Options()
  options.addArguments('--headless')
  options.setPreference('ui.prefersReducedMotion', 1)
  options.setPreference('network.dns.disabled', true) // keeps Firefox from contacting Mozilla's services
  const service = new firefox.ServiceBuilder('geckodriver').setEnvironment(cleanEnvironment())
  return firefox.Driver.createSession(options, service.build())
}

export async function startWebKit(): Promise<WebDriver> {
  const env = cleanEnvironment()
  const settings = join(env.HOME, '.config', 'gtk-3.0')
  mkdirSync(settings, { recursive: true })
  writeFileSync(join(settings, 'settings.ini'), '[Settings]\ngtk-enable-animations=false\n')
  const service = new remote.DriverService.Builder('WebKitWebDriver').setLoopback(true).setEnvironment(env).build()
  return new Builder()
    .disableEnvironmentOverrides()
    .usingServer(await service.start())
    .withCapabilities({ browserName: 'MiniBrowser' })
    .build()
}
