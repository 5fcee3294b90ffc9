#!/bin/sh
# Plays matches with 500 moves in total on this machine and on an emulated ARM processor, using the
# same runtime image, and compares moves, fuel and output. Needs root (to install qemu-user-static
# and debootstrap), micromamba and network access, and takes a few minutes.
#
# Usage: scripts/other-architecture.sh [FOLDER]
set -eu
cd "$(dirname "$0")/.."
python=.venv/bin/python
folder=${1:-$(mktemp -d)}
names='["until 0.005 s are over", "a set of objects", "floats and mathematics", "memory", "learner"]'

{ command -v debootstrap && command -v qemu-aarch64-static; } > /dev/null ||
    apt-get install -y -q qemu-user-static debootstrap
version=$($python -c 'from pymw_bridge.interpreter.wasm import WASMTIME; print(WASMTIME)')
$python -m pip download -q --platform manylinux2014_aarch64 --only-binary=:all: --no-deps \
    -d "$folder/wheel" "wasmtime==$version"
$python -m zipfile -e "$folder"/wheel/wasmtime-*.whl "$folder/site"
test -d "$folder/system" ||
    debootstrap --foreign --arch=arm64 --variant=minbase bookworm "$folder/system"
test -d "$folder/python" ||
    micromamba create --yes --quiet --prefix "$folder/python" --platform linux-aarch64 \
        --override-channels --channel conda-forge 'python>=3.14'
mkdir -p "$folder/tree" "$folder/images"
for package in "$folder"/system/var/cache/apt/archives/*.deb; do
    dpkg-deb -x "$package" "$folder/tree"
done
$python -m pacman_engine image build
cp "$($python -m pacman_engine image path)" "$folder/images"
image=$(ls "$folder"/images/*.wasm)

record() {
    PYTHONPATH=".:$folder/site" IMAGES_DIR="$folder/images" \
        qemu-aarch64-static -L "$folder/tree" "$folder/python/bin/python3" \
        -m tests.system.determinism.record --image "$image" --names "$names"
}
$python -m tests.system.determinism.record --image "$image" --names "$names" > "$folder/here.json"
record > "$folder/there.json"
cmp "$folder/here.json" "$folder/there.json"
echo "Moves, fuel and output are identical on both architectures."
