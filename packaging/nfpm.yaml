# The .deb and the .rpm. `make dist` fills bin/stage and sets the variables.
name: cairn
arch: ${GOARCH}
version: ${PACKAGE_VERSION}
version_schema: none
maintainer: The Cairn authors <cairn@localhost>
description: |
  proof-of-work blockchain whose nodes you can watch reach agreement
  Contains the node, its wallet, a lab of real nodes, and a simulator that runs in a browser.
license: MIT
section: net
contents:
  - {src: bin/stage/bin/cairn, dst: /usr/bin/cairn}
  - {src: bin/stage/lib/systemd/system/cairn.service, dst: /usr/lib/systemd/system/cairn.service}
  - {src: bin/stage/share/man/man1, dst: /usr/share/man/man1}
  - {src: bin/stage/share/bash-completion/completions/cairn, dst: /usr/share/bash-completion/completions/cairn}
  - {src: bin/stage/share/fish/vendor_completions.d/cairn.fish, dst: /usr/share/fish/vendor_completions.d/cairn.fish}
  - {src: bin/stage/share/zsh/site-functions/_cairn, dst: /usr/share/zsh/vendor-completions/_cairn, packager: deb}
  - {src: bin/stage/share/zsh/site-functions/_cairn, dst: /usr/share/zsh/site-functions/_cairn, packager: rpm}
  - {src: bin/stage/share/cairn/cairn.json, dst: /usr/share/cairn/cairn.json}
  - {src: bin/stage/share/cairn/cairn.yml, dst: /usr/share/cairn/cairn.yml}
  - {src: bin/stage/share/doc/cairn/THIRD-PARTY.txt, dst: /usr/share/doc/cairn/copyright, packager: deb}
  - {src: bin/stage/share/doc/cairn, dst: /usr/share/doc/cairn, type: tree}
scripts:
  postinstall: packaging/postinstall.sh
  preremove: packaging/preremove.sh
  postremove: packaging/postremove.sh
overrides:
  deb: {depends: [passwd]}
  rpm: {depends: [/usr/sbin/useradd]}
rpm:
  buildhost: localhost
