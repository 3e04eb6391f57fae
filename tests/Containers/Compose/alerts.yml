# promtool test rules: which alerts fire, and which do not, when the processes that report the metrics are down. "_" is a sample that is missing.
rule_files: [../../../container/alerts.yml]
evaluation_interval: 5s
tests:
  - name: all gateways die, and each of their volumes is named
    interval: 5s
    input_series:
      - {series: 'nasgate_volume_serving{volume="files",instance="a"}', values: '1x11 _x200'}
      - {series: 'nasgate_volume_serving{volume="files",instance="b"}', values: '0x11 _x200'}
      - {series: 'nasgate_volume_serving{volume="more",instance="b"}', values: '1x11 _x200'}
      - {series: 'up{job="gateway",instance="a"}', values: '1x11 0x200'}
      - {series: 'up{job="node",instance="n"}', values: '1x211'}
      - {series: 'up{job="etcd",instance="e"}', values: '1x211'}
      - {series: 'etcd_server_has_leader{instance="e"}', values: '1x211'}
    alert_rule_test:
      - {eval_time: 55s, alertname: NobodyServes}
      - eval_time: 10m
        alertname: NobodyServes
        exp_alerts:
          - {exp_labels: {volume: files}, exp_annotations: {summary: "clients of files are waiting: no gateway serves it"}}
          - {exp_labels: {volume: more}, exp_annotations: {summary: "clients of more are waiting: no gateway serves it"}}
      - eval_time: 10m
        alertname: Unreachable
        exp_alerts:
          - {exp_labels: {job: gateway, instance: a}, exp_annotations: {summary: "gateway a is unreachable"}}
      - {eval_time: 10m, alertname: EtcdHasNoLeader}
  - name: no metrics were ever reported
    interval: 5s
    input_series: []
    alert_rule_test:
      - eval_time: 5m
        alertname: NobodyServes
        exp_alerts: [{exp_annotations: {summary: "clients of every volume are waiting: no gateway serves it"}}]
      - eval_time: 5m
        alertname: Unreachable
        exp_alerts:
          - {exp_labels: {job: gateway}, exp_annotations: {summary: "gateway  is unreachable"}}
      - {eval_time: 5m, alertname: CertificateEnds}
  - name: nasgate up has neither nodes nor etcd to watch, under any name of its job
    interval: 5s
    input_series:
      - {series: 'up{job="nas",instance="a"}', values: '1x120'}
      - {series: 'nasgate_volume_serving{job="nas",volume="files",instance="a"}', values: '1x120'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 10m}
  - name: the jobs of nodes and etcd lose all their targets
    interval: 5s
    input_series:
      - {series: 'up{job="gateway",instance="a"}', values: '1x120'}
      - {series: 'up{job="node",instance="n"}', values: '1x11 stale'}
      - {series: 'up{job="etcd",instance="e"}', values: '1x11 stale'}
      - {series: 'etcd_server_has_leader{instance="e"}', values: '1x11 stale'}
    alert_rule_test:
      - eval_time: 5m
        alertname: Unreachable
        exp_alerts:
          - {exp_labels: {job: node}, exp_annotations: {summary: "node  is unreachable"}}
          - {exp_labels: {job: etcd}, exp_annotations: {summary: "etcd  is unreachable"}}
      - eval_time: 5m
        alertname: EtcdHasNoLeader
        exp_alerts:
          - {exp_annotations: {summary: "etcd has no leader: volumes are served, but cannot fail over"}}
  - name: a deleted volume raises no alert, an unavailable one does
    interval: 5s
    input_series:
      - {series: 'nasgate_volume_serving{volume="files",instance="a"}', values: '1x11 0x100'}
      - {series: 'nasgate_volume_serving{volume="gone",instance="a"}', values: '1x11 _x100'}
    alert_rule_test:
      - eval_time: 5m
        alertname: NobodyServes
        exp_alerts:
          - {exp_labels: {volume: files}, exp_annotations: {summary: "clients of files are waiting: no gateway serves it"}}
  - name: all gateways die after a volume was deleted
    interval: 5s
    input_series:
      - {series: 'nasgate_volume_serving{volume="files",instance="a"}', values: '1x23 _x2000'}
      - {series: 'nasgate_volume_serving{volume="gone",instance="a"}', values: '1x11 _x2012'}
    alert_rule_test:
      - eval_time: 2h
        alertname: NobodyServes
        exp_alerts:
          - {exp_labels: {volume: files}, exp_annotations: {summary: "clients of files are waiting: no gateway serves it"}}
  - name: the owner changes while a node is offline, needs healing and is full
    interval: 5s
    input_series:
      - {series: 'nasgate_volume_node_up{volume="files",node="n1",instance="a"}', values: '0x35 _x800'}
      - {series: 'nasgate_volume_node_up{volume="files",node="n1",instance="b"}', values: '_x39 0x800'}
      - {series: 'nasgate_volume_node_owed{volume="files",node="n1",instance="a"}', values: '9x35 _x800'}
      - {series: 'nasgate_volume_node_owed{volume="files",node="n1",instance="b"}', values: '_x39 9x800'}
      - {series: 'nasgate_volume_available_bytes{volume="files",instance="a"}', values: '5x35 _x800'}
      - {series: 'nasgate_volume_available_bytes{volume="files",instance="b"}', values: '_x39 5x800'}
      - {series: 'nasgate_volume_size_bytes{volume="files",instance="a"}', values: '100x35 _x800'}
      - {series: 'nasgate_volume_size_bytes{volume="files",instance="b"}', values: '_x39 100x800'}
    alert_rule_test:
      - eval_time: 5m5s
        alertname: NodeAway
        exp_alerts: [{exp_labels: {volume: files, node: n1}, exp_annotations: {summary: "n1 is unavailable for files"}}]
      - eval_time: 60m5s
        alertname: Owed
        exp_alerts: [{exp_labels: {volume: files, node: n1}, exp_annotations: {summary: "n1 has not caught up with files"}}]
      - eval_time: 5m5s
        alertname: LittleRoom
        exp_alerts: [{exp_labels: {volume: files}, exp_annotations: {summary: "files is more than 90% full"}}]
  - name: a volume stays around a tenth of free space
    interval: 1m
    input_series:
      - {series: 'nasgate_volume_available_bytes{volume="files"}', values: '11x9 9x9 12x9 13x9'}
      - {series: 'nasgate_volume_size_bytes{volume="files"}', values: '100x39'}
    alert_rule_test:
      - {eval_time: 9m, alertname: LittleRoom}
      - eval_time: 29m
        alertname: LittleRoom
        exp_alerts: [{exp_labels: {volume: files}, exp_annotations: {summary: "files is more than 90% full"}}]
      - {eval_time: 31m, alertname: LittleRoom}
  - name: a writer is refused
    interval: 5s
    input_series:
      - {series: 'nasgate_volume_history_refused_writers{volume="files",instance="a"}', values: '0x20 2x20'}
    alert_rule_test:
      - {eval_time: 1m, alertname: WriterRefused}
      - eval_time: 2m
        alertname: WriterRefused
        exp_alerts:
          - exp_labels: {volume: files}
            exp_annotations: {summary: "files refuses a writer to keep its history; nasgate alert list names the writer"}
  - name: the history gives way
    interval: 5s
    input_series:
      - {series: 'nasgate_volume_history_shortened{volume="files",instance="a"}', values: '0x20 1x20'}
    alert_rule_test:
      - {eval_time: 1m, alertname: HistoryShortened}
      - eval_time: 2m
        alertname: HistoryShortened
        exp_alerts:
          - exp_labels: {volume: files}
            exp_annotations: {summary: "the history of files was shortened because the nodes were nearly full"}
  - name: corruption found before the first scrape
    interval: 5s
    input_series:
      - {series: 'nasgate_volume_node_damage_found_total{volume="files",node="n1",instance="a"}', values: '_x11 2x1500'}
      - {series: 'nasgate_volume_node_damage_found_total{volume="files",node="n2",instance="a"}', values: '_x11 0x1500'}
    alert_rule_test:
      - eval_time: 5m
        alertname: Damage
        exp_alerts:
          - exp_labels: {volume: files, node: n1}
            exp_annotations: {summary: "corrupt data of files was found on n1, and is being repaired from other replicas"}
      - {eval_time: 2h, alertname: Damage}
