#!/usr/bin/env bash
# Usage: dist.sh OS/ARCH...
# Builds archives, packages and container images in bin/dist. The files depend only on the commit.
set -euo pipefail
umask 022

version=$(tools/scripts/version.sh)
date=0
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-315532800} PACKAGE_VERSION=$version
if [ -e .git ] && moment=$(TZ=UTC0 git log -1 --date=format-local:%Y%m%d%H%M%S --format='%ct %cd' 2>/dev/null); then
	read -r SOURCE_DATE_EPOCH date <<<"$moment"
fi
# The commit's date gives the packages of later commits higher versions.
if [[ $version == *-* ]]; then
	suffix=${version#*-}
	PACKAGE_VERSION=${version%%-*}+$date.${suffix//-/.}
fi
# The same time for touch -t, from the date of GNU or BSD.
stamp=$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y%m%d%H%M.%S 2>/dev/null || date -u -r "$SOURCE_DATE_EPOCH" +%Y%m%d%H%M.%S)

# pack builds the files of one target, named $3 plus an extension, for the system $1 and the architecture $2.
pack() {
	local os=$1 arch=$2 name=$3
	rm -rf bin/stage bin/image
	tools/scripts/install.sh bin/stage >/dev/null
	rm bin/stage/bin/cairn
	GOOS=$os GOARCH=$arch tools/scripts/build.sh bin/stage/bin/cairn
	case $os in
	linux)
		TZ=UTC0 find bin/stage -exec touch -t "$stamp" {} + # nfpm keeps the times of the files in a tree
		for kind in deb rpm; do
			GOARCH=$arch bin/tools/nfpm package -f packaging/nfpm.yaml -p $kind -t bin/dist/ >/dev/null
		done
		mkdir -p bin/image/share/doc/cairn
		cp -r bin/stage/bin bin/image
		cp -p bin/stage/share/doc/cairn/{LICENSE,THIRD-PARTY.txt} bin/image/share/doc/cairn
		GOARCH=$arch bin/tools/packaging bin/image "$name.oci.tar"
		bin/tools/packaging bin/stage "$name.tar.gz"
		;;
	darwin)
		rm -rf bin/stage/lib
		bin/tools/packaging bin/stage "$name.tar.gz"
		;;
	windows)
		rm -rf bin/stage/lib bin/stage/share/cairn/uninstall
		bin/tools/packaging bin/stage "$name.zip"
		;;
	esac
}

rm -rf bin/dist
mkdir bin/dist
for target; do
	echo "$target"
	pack "${target%/*}" "${target#*/}" "bin/dist/cairn-$version-${target/\//-}"
done
cd bin/dist
sums=$(sha256sum -- * 2>/dev/null || shasum -a 256 -- *)
tee SHA256SUMS <<<"$sums"
