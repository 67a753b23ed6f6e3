// Explains why the page's main script did not run. rpc/web inlines this file into reports and simulation pages.
// It must work in any browser, so it is plain ES5 and is not bundled.
;(function () {
  var message = document.getElementById('startup')
  var tooOld = !('noModule' in document.createElement('script'))
  message.textContent = message.getAttribute('data-loading')

  function t(english) {
    var translation = document.getElementById('translation')
    var forms = translation && JSON.parse(translation.textContent).texts[english]
    return forms ? forms[0] : english
  }

  function reason() {
    if (tooOld)
      return t('This browser is too old for the page. Use a current version of Chrome, Edge, Firefox or Safari.')
    if (!document.querySelector('script[type=module][src]'))
      return t('This file is incomplete, or has been changed. Download it again.')
    if (location.protocol === 'file:')
      return t('This page only works on a web server. To open it from a disk, use network.html instead.')
    if (window.origin === 'null')
      return t(
        'This page cannot load its files in a sandboxed frame. Open it in its own tab, or embed network.html instead.',
      )
    return t(
      'The script of this page did not load. The server must have the folder assets, and send its .js files as text/javascript.',
    )
  }

  addEventListener('error', function (e) {
    if (e.error instanceof SyntaxError) tooOld = true
  })
  addEventListener('load', function () {
    if (document.documentElement.hasAttribute('data-started')) return
    message.textContent = reason()
  })
})()
