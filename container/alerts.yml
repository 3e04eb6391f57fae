# A starting point. A rule over an absent metric never fires, so each rule also covers the absence of its metric.
# An owner's series end at a takeover and continue at the next owner. Rules over them drop the gateway label and look back a minute.
groups:
  - name: nasgate
    rules:
      # The volumes that gateways report or, if no gateway reports, those last reported. Deleted volumes are not included.
      - record: nasgate:volumes
        expr: group by (volume) (nasgate_volume_serving) or (nasgate:volumes unless on () nasgate_volume_serving)
      - alert: NobodyServes
        expr: |
          sum by (volume) (nasgate_volume_serving) < 1
            or 0 * (nasgate:volumes unless on () nasgate_volume_serving)
            or absent(nasgate:volumes)
        for: 10s
        annotations:
          summary: "clients of {{ or $labels.volume `every volume` }} are waiting: no gateway serves it"
      - alert: NodeAway
        expr: max by (volume, node) (max_over_time(nasgate_volume_node_up[1m])) == 0
        for: 5m
        annotations:
          summary: "{{ $labels.node }} is unavailable for {{ $labels.volume }}"
      - alert: Owed
        expr: min by (volume, node) (min_over_time(nasgate_volume_node_owed[1m])) > 0
        for: 1h
        annotations:
          summary: "{{ $labels.node }} has not caught up with {{ $labels.volume }}"
      - record: nasgate:available_ratio
        expr: min by (volume) (last_over_time(nasgate_volume_available_bytes[1m]) / last_over_time(nasgate_volume_size_bytes[1m]))
      # It lasts until an eighth is available, so that it does not come and go with each file.
      - alert: LittleRoom
        expr: nasgate:available_ratio < 0.1 or (nasgate:available_ratio < 0.125 and on (volume) ALERTS{alertname="LittleRoom"})
        for: 5m
        annotations:
          summary: "{{ $labels.volume }} is more than 90% full"
      - alert: WriterRefused
        expr: max by (volume) (last_over_time(nasgate_volume_history_refused_writers[1m])) > 0
        annotations:
          summary: "{{ $labels.volume }} refuses a writer to keep its history; nasgate alert list names the writer"
      - alert: HistoryShortened
        expr: max by (volume) (last_over_time(nasgate_volume_history_shortened[1m])) == 1
        annotations:
          summary: "the history of {{ $labels.volume }} was shortened because the nodes were nearly full"
      # If an owner finds damage before its first scrape, its counter starts above 0, which increase() does not show.
      - alert: Damage
        expr: |
          max by (volume, node) (
            increase(nasgate_volume_node_damage_found_total[1h]) > 0
              or (nasgate_volume_node_damage_found_total > 0 unless nasgate_volume_node_damage_found_total offset 1h))
        annotations:
          summary: "corrupt data of {{ $labels.volume }} was found on {{ $labels.node }}, and is being repaired from other replicas"
      # `nasgate up` has no jobs for nodes and etcd. So a job counts as missing only for a day after it was last seen.
      - alert: Unreachable
        expr: |
          up == 0
            or (group by (job) (max_over_time(up{job=~"gateway|node|etcd"}[1d])) unless on (job) up)
            or (absent(up{job="gateway"}) unless on () nasgate:volumes)
        for: 1m
        annotations:
          summary: "{{ $labels.job }} {{ $labels.instance }} is unreachable"
      - alert: EtcdHasNoLeader
        expr: etcd_server_has_leader == 0 or (absent(etcd_server_has_leader) and on () max_over_time(up{job="etcd"}[1d]))
        for: 1m
        annotations:
          summary: "{{ or $labels.instance `etcd` }} has no leader: volumes are served, but cannot fail over"
      - alert: BackupLate
        expr: max by (backup, volume) (nasgate_backup_late) == 1
        for: 2m
        annotations:
          summary: "the backup {{ $labels.backup }} of {{ $labels.volume }} is late"
      # Only for processes that have a certificate.
      - alert: CertificateEnds
        expr: min by (job, instance) (nasgate_certificate_expires_seconds) < 14 * 86400
        annotations:
          summary: "the certificate of {{ $labels.job }} {{ $labels.instance }} expires within two weeks"
