#!/usr/bin/env bash
# images.sh ARCHIVE: builds the images that values.yaml names, on the Docker daemon of DOCKER_HOST and without a registry. The sidecars
# only wait: Sidecars.cs does their work. The program has two tags, for an upgrade.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
export DOCKER_BUILDKIT=1
docker=/usr/bin/docker base=localhost/base:1
$docker import "$(BASE_IS_SMALL=1 tests/Containers/Compose/base.sh artifacts/containers)" $base
$docker build -q -f container/Dockerfile --build-arg SDK=$base --build-arg BASE=$base --build-arg PROGRAM=prebuilt \
  -t localhost/nasgate:1 -t localhost/nasgate:2 .
printf 'FROM %s\nENTRYPOINT ["sh", "-c", "trap exit TERM; sleep infinity & wait", "sidecar"]\n' $base | $docker build -q -t localhost/sidecar:1 -
$docker save -o "$1" $base localhost/nasgate:{1,2} localhost/sidecar:1
