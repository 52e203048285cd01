# Tests of the alerts that wait for hours. alerts_test.yml explains the format. promtool has one
# evaluation interval for each file, and needs a minute for a day in steps of 15 seconds.
rule_files: [alerts.yml]
evaluation_interval: 5m

tests:
  - name: A disk that fills within a day, but not one that fills slowly or receives a copy
    interval: 5m
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x200}
      # Gigabytes: 100 last for 8 hours, 40 days, and through a copy of 30 within 15 minutes.
      - {series: 'conclave_disk_free_bytes{job="conclave", instance="b1"}', values: 100-1x60}
      - {series: 'conclave_disk_free_bytes{job="conclave", instance="b2"}', values: 100-0.01x200}
      - {series: 'conclave_disk_free_bytes{job="conclave", instance="b3"}', values: 100x24 90 80 70x170}
    promql_expr_test:
      - expr: &firing count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples: []
      - expr: *firing
        eval_time: 1h10m
        exp_samples: &soon [{labels: '{alertname="ConclaveDiskFullSoon", instance="b1"}', value: 1}]
      - {expr: *firing, eval_time: 3h, exp_samples: *soon}
      - {expr: *firing, eval_time: 4h, exp_samples: *soon}

  - name: The feature level is not raised for a day
    interval: 5m
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x300}
      - {series: 'conclave_feature_level{job="conclave", instance="c1"}', values: 1x300}
      - {series: 'conclave_highest_feature_level{job="conclave", instance="c1"}', values: 2x300}
    promql_expr_test:
      - {expr: *firing, eval_time: 23h, exp_samples: []}
      - expr: *firing
        eval_time: 24h
        exp_samples: [{labels: '{alertname="ConclaveUpgradeNotFinished"}', value: 1}]

  - name: The balancer is paused for a day
    interval: 5m
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x300}
      - {series: 'conclave_balance_paused{job="conclave", instance="c1"}', values: 1x300}
    promql_expr_test:
      - {expr: *firing, eval_time: 23h, exp_samples: []}
      - expr: *firing
        eval_time: 24h
        exp_samples: [{labels: '{alertname="ConclaveBalancerPaused"}', value: 1}]

  - name: A partition breaks the rule for racks for six hours
    interval: 5m
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_partitions_breaking_rack_rule{job="conclave", instance="c1"}', values: 1x80}
    promql_expr_test:
      - {expr: *firing, eval_time: 5h, exp_samples: []}
      - expr: *firing
        eval_time: 6h
        exp_samples: [{labels: '{alertname="ConclaveRackRuleBroken"}', value: 1}]
