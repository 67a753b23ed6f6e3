# Cases for promtool that a lab does not produce, such as other networks and labels. recorded.json contains real faults.
rule_files: [cairn.yml]
evaluation_interval: 15s
tests:
  - name: a network that is well
    interval: 15s
    input_series:
      - {series: 'cairn_chain_height{instance="a"}', values: '10+7x60'}
      - {series: 'cairn_chain_height{instance="b"}', values: '10+7x60'}
      - {series: 'cairn_chain_headers_height{instance="a"}', values: '10+7x60'}
      - {series: 'cairn_chain_headers_height{instance="b"}', values: '10+7x60'}
      - {series: 'cairn_agreed_height{instance="a"}', values: '9+7x60'}
      - {series: 'cairn_chain_tip_timestamp_seconds{instance="a"}', values: '0+15x60'}
      - {series: 'cairn_chain_spacing_seconds{instance="a"}', values: '2x60'}
      - {series: 'cairn_peer_tips{instance="a", stance="fork"}', values: '0 1 0 0x57'}
      - {series: 'cairn_peer_tips{instance="a", stance="unknown"}', values: '0x60'}
      - {series: 'cairn_peers{instance="a", direction="in"}', values: '1x60'}
      - {series: 'cairn_peers{instance="a", direction="out"}', values: '0x60'}
      - {series: 'cairn_reorganisation_depth_blocks_count{instance="a"}', values: '0 1 2 2x57'}
      - {series: 'cairn_reorganisation_depth_blocks_bucket{instance="a", le="6"}', values: '0 1 2 2x57'}
      - {series: 'cairn_reorganisation_depth_blocks_count{instance="b"}', values: '0 1 2 2x57'}
      - {series: 'cairn_reorganisation_depth_blocks_bucket{instance="b", le="6.0"}', values: '0 1 2 2x57'}
      - {series: 'cairn_chain_info{instance="a", genesis="one"}', values: '1x60'}
      - {series: 'cairn_chain_info{instance="b", genesis="one"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 12m, alertname: CairnStuck, exp_alerts: []}
      - {eval_time: 12m, alertname: CairnLagging, exp_alerts: []}
      - {eval_time: 12m, alertname: CairnBehindOthers, exp_alerts: []}
      - {eval_time: 12m, alertname: CairnSplit, exp_alerts: []}
      - {eval_time: 12m, alertname: CairnSilent, exp_alerts: []}
      - {eval_time: 5m, alertname: CairnDeepReorganisation, exp_alerts: []}
      - {eval_time: 12m, alertname: CairnNoPeers, exp_alerts: []}
      - {eval_time: 12m, alertname: CairnHeldUp, exp_alerts: []}
  - name: nobody mines
    interval: 15s
    input_series:
      - {series: 'cairn_chain_height{instance="a"}', values: '10x60'}
      - {series: 'cairn_chain_tip_timestamp_seconds{instance="a"}', values: '0x60'}
      - {series: 'cairn_chain_spacing_seconds{instance="a"}', values: '2x60'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="CairnStuck", alertstate="firing"}', eval_time: 5m, exp_samples: [{labels: 'ALERTS{alertname="CairnStuck", alertstate="firing", instance="a", severity="critical"}', value: 1}]}
  - name: b knows headers without their blocks, c knows not even those; d, of another network, is much higher
    interval: 15s
    input_series:
      - {series: 'cairn_chain_info{instance="a", job="cairn", site="home", genesis="one"}', values: '1x60'}
      - {series: 'cairn_chain_info{instance="b", job="cairn", site="home", genesis="one"}', values: '1x60'}
      - {series: 'cairn_chain_info{instance="c", job="cairn", site="cloud", genesis="one"}', values: '1x60'}
      - {series: 'cairn_chain_info{instance="d", job="cairn", site="cloud", genesis="two"}', values: '1x60'}
      - {series: 'cairn_chain_height{instance="a", job="cairn", site="home"}', values: '10+7x60'}
      - {series: 'cairn_chain_height{instance="b", job="cairn", site="home"}', values: '10x60'}
      - {series: 'cairn_chain_height{instance="c", job="cairn", site="cloud"}', values: '10x60'}
      - {series: 'cairn_chain_height{instance="d", job="cairn", site="cloud"}', values: '500000+7x60'}
      - {series: 'cairn_chain_headers_height{instance="a", job="cairn", site="home"}', values: '10+7x60'}
      - {series: 'cairn_chain_headers_height{instance="b", job="cairn", site="home"}', values: '10+7x60'}
      - {series: 'cairn_chain_headers_height{instance="c", job="cairn", site="cloud"}', values: '10x60'}
      - {series: 'cairn_chain_headers_height{instance="d", job="cairn", site="cloud"}', values: '500000+7x60'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="CairnLagging", alertstate="firing"}', eval_time: 5m, exp_samples: [{labels: 'ALERTS{alertname="CairnLagging", alertstate="firing", instance="b", job="cairn", site="home", severity="warning"}', value: 1}]}
      - {expr: 'ALERTS{alertname="CairnBehindOthers", alertstate="firing"}', eval_time: 5m, exp_samples: [{labels: 'ALERTS{alertname="CairnBehindOthers", alertstate="firing", genesis="one", instance="c", job="cairn", site="cloud", severity="warning"}', value: 1}]}
  - name: a split, seen from one side; then it heals, and eight blocks are undone, with the labels of Prometheus 2 and 3
    interval: 15s
    input_series:
      - {series: 'cairn_chain_height{instance="a"}', values: '10+7x60'}
      - {series: 'cairn_agreed_height{instance="a"}', values: '10x60'}
      - {series: 'cairn_peer_tips{instance="a", stance="fork"}', values: '2x60'}
      - {series: 'cairn_peer_tips{instance="a", stance="unknown"}', values: '1x60'}
      - {series: 'cairn_reorganisation_depth_blocks_count{instance="a"}', values: '0x20 1x40'}
      - {series: 'cairn_reorganisation_depth_blocks_bucket{instance="a", le="6"}', values: '0x60'}
      - {series: 'cairn_reorganisation_depth_blocks_count{instance="b", job="cairn", site="home"}', values: '0x20 1x40'}
      - {series: 'cairn_reorganisation_depth_blocks_bucket{instance="b", job="cairn", site="home", le="6.0"}', values: '0x60'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="CairnSplit", alertstate="firing"})', eval_time: 5m, exp_samples: [{labels: '{}', value: 1}]}
      - {expr: 'count(ALERTS{alertname="CairnSilent", alertstate="firing"})', eval_time: 7m, exp_samples: [{labels: '{}', value: 1}]}
      - {expr: 'count(ALERTS{alertname="CairnDeepReorganisation", alertstate="firing"})', eval_time: 4m, exp_samples: []}
      - {expr: 'count(ALERTS{alertname="CairnDeepReorganisation", alertstate="firing"})', eval_time: 7m, exp_samples: [{labels: '{}', value: 2}]}
  - name: alone
    interval: 15s
    input_series:
      - {series: 'cairn_peers{instance="a", direction="in"}', values: '0x60'}
      - {series: 'cairn_peers{instance="a", direction="out"}', values: '0x60'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="CairnNoPeers", alertstate="firing"})', eval_time: 3m, exp_samples: [{labels: '{}', value: 1}]}
  - name: a's peer has a wrong clock for six minutes, b's peer is away for one, and c has no miner
    interval: 15s
    input_series:
      - {series: 'cairn_stall{instance="a", code="peer_clock", fault="true"}', values: '1x24 stale'}
      - {series: 'cairn_stall{instance="b", code="peer_away", fault="true"}', values: '_x8 1x4 stale'}
      - {series: 'cairn_stall{instance="c", code="no_miner", fault="false"}', values: '1x60'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="CairnHeldUp", alertstate="firing"}', eval_time: 3m, exp_samples: [{labels: 'ALERTS{alertname="CairnHeldUp", alertstate="firing", code="peer_clock", fault="true", instance="a", severity="warning"}', value: 1}]}
      - {expr: 'ALERTS{alertname="CairnHeldUp", alertstate="firing"}', eval_time: 7m, exp_samples: []}
