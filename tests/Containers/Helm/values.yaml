image: {repository: localhost/nasgate, tag: "1"}
etcd: {image: "localhost/base:1"}
csi:
  controller:
    provisionerImage: localhost/sidecar:1
    resizerImage: localhost/sidecar:1
    snapshotterImage: localhost/sidecar:1
  node:
    # User-Mode Linux has little address space, and changes page permissions slowly.
    env:
      - {name: DOTNET_EnableWriteXorExecute, value: "0"}
      - {name: DOTNET_GCHeapHardLimit, value: "10000000"}
