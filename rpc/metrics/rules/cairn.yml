# Alerts on nodes of Cairn. Load this file with rule_files in prometheus.yml.
groups:
  - name: cairn
    rules:
      - alert: CairnStuck
        expr: time() - cairn_chain_tip_timestamp_seconds > 20 * cairn_chain_spacing_seconds and cairn_chain_height > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has had no block for twenty times the usual interval"
          description: "Nobody mines, or blocks do not reach it. `cairn mine status` and `cairn peers` tell which."
      - alert: CairnLagging
        expr: cairn_chain_headers_height - cairn_chain_height > 6
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} blocks behind the headers that it knows"
          description: "Its disk is slow, or no peer sends the missing blocks; see its log."
      # Nodes are compared with those of the same genesis block, whatever other labels their targets have.
      - alert: CairnBehindOthers
        expr: |
          max by (genesis) (cairn_chain_info * ignoring (genesis) group_left () cairn_chain_height)
            - on (genesis) group_right ()
          (cairn_chain_info * ignoring (genesis) group_left () cairn_chain_headers_height)
            > 6
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not know the newest {{ $value }} blocks of another node"
          description: "New blocks do not reach it, or the network is split. `cairn peers` and `cairn tips` show which."
      # A node cannot tell peers behind a cut from peers that are down. So the second half compares the chains of all
      # scraped nodes: it needs a node on each side, and a scrape interval of at most a few minutes.
      - alert: CairnSplit
        expr: |
          (cairn_peer_tips{stance="fork"} > 0 and ignoring (stance) cairn_chain_height - cairn_agreed_height > 6)
            or
          max by (genesis) (count by (genesis, minute) (count_values by (genesis, minute) (
            "block", cairn_chain_landmark * ignoring (genesis, minute) group_left (genesis) cairn_chain_info
          ))) > 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ if $labels.instance }}{{ $labels.instance }} sees {{ $value }} peers on another branch
            {{- else }}The nodes of a network follow {{ $value }} different branches{{ end }}
          description: "The network is split: payments on both sides may contradict each other. Wait for deeper depth until it heals; `cairn tips` shows the branches."
      - alert: CairnSilent
        expr: cairn_peer_tips{stance="unknown"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not heard from {{ $value }} nodes that it counts"
          description: "They are down, or the network is split. `cairn peers` names them."
      # Prometheus 2 stores the label as "6", Prometheus 3 as "6.0".
      - alert: CairnDeepReorganisation
        expr: |
          increase(cairn_reorganisation_depth_blocks_count[10m])
            - sum without (le) (increase(cairn_reorganisation_depth_blocks_bucket{le=~"6|6[.]0"}[10m]))
            > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} undid more than six blocks at once"
          description: "A split healed, or somebody overtook the chain. `cairn rpc getreorgs` lists what became of each payment."
      - alert: CairnNoPeers
        expr: sum without (direction) (cairn_peers) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no peers"
          description: "Its depths are the word of one node. Give it a peer with --peer or `cairn peers add`."
      - alert: CairnHeldUp
        expr: cairn_stall{fault="true"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is held up: {{ $labels.code }}"
          description: "`cairn status` and the node's log give the cause and its remedy, and name the peers."
      # The remaining alerts concern only networks with validators.
      - alert: CairnFinalityStalled
        expr: cairn_finality_stalled == 1 unless cairn_finality_halted == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No more blocks become final on {{ $labels.instance }}"
          description: "`cairn status` gives the reason, and names the validators that are not voting."
      - alert: CairnValidatorNotVoting
        expr: cairn_finality_absent == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} gets no votes from {{ $labels.validator }}"
          description: "Finality stalls once a third of the validators are missing. Run `cairn status` on that validator."
      # The delay of a message makes a clock seem ahead, so that direction has twice the margin.
      - alert: CairnClockOff
        expr: |
          cairn_clock_behind_seconds > clamp_min(cairn_finality_epoch_seconds / 4, 0.25)
            or -cairn_clock_behind_seconds > clamp_min(cairn_finality_epoch_seconds / 2, 0.5)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} seems to differ from its peers' by {{ $value }} s"
          description: "Votes need clocks within a quarter of an epoch. Synchronise the clocks, and check the delay of the links."
      - alert: CairnValidatorConvicted
        expr: cairn_finality_convicted > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has evidence against {{ $value }} validators"
          description: "`cairn status` names them, and the file with the evidence."
      - alert: CairnFinalityHalted
        expr: cairn_finality_halted == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has seen two conflicting final blocks"
          description: "No payment on this network is safe, and finality never resumes. Start a new network without the traitors."
