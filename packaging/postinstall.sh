#!/bin/sh
# Creates the user of the service. After an upgrade, a running service is restarted with the new program.
set -e
getent passwd cairn >/dev/null ||
	useradd --system --user-group --home-dir /var/lib/cairn --no-create-home --shell /usr/sbin/nologin cairn
if [ -d /run/systemd/system ]; then
	systemctl daemon-reload
	# A node that fails or hangs must not block the upgrade. After the timeout, systemd continues the restart.
	timeout --foreground 80 systemctl try-restart cairn ||
		echo 'cairn is installed, but its service does not answer yet: see "sudo journalctl -u cairn"' >&2
fi
