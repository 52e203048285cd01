# A secured Conclave cluster with three controllers and three brokers; see README.md.
name: conclave

x-container: &container
  image: conclave:1.0.0-rc1
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

# The volume of a node has its settings, its certificate and its data.
x-node: &node
  <<: *container
  command: [conclave, node, run, /var/lib/conclave]
  restart: unless-stopped
  # After SIGTERM, a broker hands its leaderships over and closes its logs.
  stop_grace_period: 150s

x-healthcheck: &healthcheck
  interval: 10s
  timeout: 10s
  retries: 3
  start_period: 2m

x-controller: &controller
  <<: *node
  depends_on:
    prepare: {condition: service_completed_successfully}
  # A controller is healthy if it answers and the quorum has an active controller.
  healthcheck:
    <<: *healthcheck
    test: [CMD, conclave, --client-config, /var/lib/conclave/health.toml, --timeout, "5", quorum, status]

x-broker: &broker
  <<: *node
  # Compose stops the brokers before the controllers, which they need for a clean shutdown.
  depends_on:
    controller-1: {condition: service_started}
    controller-2: {condition: service_started}
    controller-3: {condition: service_started}
  # A broker is healthy if it answers and the controllers have not fenced it.
  healthcheck:
    <<: *healthcheck
    test:
      - CMD-SHELL
      - >-
        conclave --client-config /var/lib/conclave/health.toml --timeout 5 broker list |
        grep -E "^$$BROKER_ID +[^ ]+ +active"

# Add further settings of docs/configuration.md here, such as CONCLAVE_SET_NUM_PARTITIONS.
x-controller-settings: &controller-settings
  CONCLAVE_SET_CONTROLLER_BOOTSTRAP: 1@controller-1:7300,2@controller-2:7300,3@controller-3:7300
x-broker-settings: &broker-settings
  CONCLAVE_SET_LISTENERS: host=kafka://0.0.0.0:9094,host-grpc=grpc://0.0.0.0:7404

services:
  # Creates the cluster at the first start. At each start, it copies the settings and certificates
  # to the volumes of the nodes. It runs as root, because new volumes belong to root.
  prepare:
    <<: *container
    user: "0:0"
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
    network_mode: none
    working_dir: /volumes
    volumes:
      - setup:/volumes/setup
      - admin:/volumes/admin
      - console:/volumes/console
      - controller-1:/volumes/controller-1
      - controller-2:/volumes/controller-2
      - controller-3:/volumes/controller-3
      - broker-1:/volumes/broker-1
      - broker-2:/volumes/broker-2
      - broker-3:/volumes/broker-3
    command:
      - /bin/sh
      - -euc
      - |
        if [ ! -d setup/cluster ]; then
          for data in */data; do
            [ -e "$$data" ] || continue
            echo "The volume 'setup' is empty, but $$data exists. The nodes keep their present files."
            exit 0
          done
          rm -rf setup/new
          conclave cluster prepare setup/new --extra-host localhost --extra-host 127.0.0.1 \
            --controllers controller-1,controller-2,controller-3 \
            --brokers broker-1,broker-2,broker-3 >/dev/null
          # Each controller gets the initial voters only this once, and deletes them after it has
          # formatted its volume. So empty volumes never found a second quorum.
          for node in controller-*; do mv "setup/new/$$node/controller.voters" "$$node/"; done
          # The health check of a node logs in with the certificate of that node.
          for node in controller-* broker-*; do
            case $$node in controller-*) port=7300 ;; *) port=7400 ;; esac
            tls=$${node%-*}-tls
            printf '%s\n' "bootstrap = ['$$node:$$port']" "ca.file = '$$tls/ca.crt'" \
              "cert.file = '$$tls/tls.crt'" "key.file = '$$tls/tls.key'" >"setup/new/$$node/health.toml"
          done
          chown 10001:10001 controller-*/controller.voters
          sync -f setup
          mv setup/new setup/cluster
          echo "Created a new cluster."
        fi
        # A cluster of an earlier version has no files for the console yet.
        if [ ! -e setup/cluster/console/client.toml ]; then
          rm -rf setup/cluster/console
          conclave cert server setup/cluster/console/console-tls --authority setup/cluster/authority \
            --host console,localhost,127.0.0.1 >/dev/null
          printf '%s\n' "bootstrap = 'broker-1:7400,broker-2:7400,broker-3:7400'" \
            "ca.file = 'console-tls/ca.crt'" >setup/cluster/console/client.toml
        fi
        for name in admin console controller-* broker-*; do
          chown -R 10001:10001 "setup/cluster/$$name"
          cp -a "setup/cluster/$$name/." "$$name/"
        done
        sync -f setup

  controller-1:
    <<: *controller
    environment: *controller-settings
    volumes: ["controller-1:/var/lib/conclave"]
  controller-2:
    <<: *controller
    environment: *controller-settings
    volumes: ["controller-2:/var/lib/conclave"]
  controller-3:
    <<: *controller
    environment: *controller-settings
    volumes: ["controller-3:/var/lib/conclave"]

  broker-1:
    <<: *broker
    environment:
      <<: *broker-settings
      BROKER_ID: "1"
      CONCLAVE_SET_ADVERTISED_LISTENERS: host=127.0.0.1:19091,host-grpc=127.0.0.1:17401
    ports: ["127.0.0.1:19091:9094", "127.0.0.1:17401:7404"]
    volumes: ["broker-1:/var/lib/conclave"]
  broker-2:
    <<: *broker
    environment:
      <<: *broker-settings
      BROKER_ID: "2"
      CONCLAVE_SET_ADVERTISED_LISTENERS: host=127.0.0.1:19092,host-grpc=127.0.0.1:17402
    ports: ["127.0.0.1:19092:9094", "127.0.0.1:17402:7404"]
    volumes: ["broker-2:/var/lib/conclave"]
  broker-3:
    <<: *broker
    environment:
      <<: *broker-settings
      BROKER_ID: "3"
      CONCLAVE_SET_ADVERTISED_LISTENERS: host=127.0.0.1:19093,host-grpc=127.0.0.1:17403
    ports: ["127.0.0.1:19093:9094", "127.0.0.1:17403:7404"]
    volumes: ["broker-3:/var/lib/conclave"]

  # Serves the web console at https://localhost:17500. It has no login of its own.
  console:
    <<: *container
    restart: unless-stopped
    # Without this, podman kills the console at once.
    stop_grace_period: 30s
    depends_on:
      prepare: {condition: service_completed_successfully}
    command: [conclave, console, --listen, "0.0.0.0:7500", --tls-dir, /var/lib/conclave/console-tls]
    environment:
      CONCLAVE_CLIENT_CONFIG: /var/lib/conclave/client.toml
    ports: ["127.0.0.1:17500:7500"]
    volumes: ["console:/var/lib/conclave:ro"]

  # Runs commands as the administrator: docker compose run --rm admin conclave cluster health
  admin:
    <<: *container
    profiles: [admin]
    command: [conclave, cluster, health]
    environment:
      CONCLAVE_CLIENT_CONFIG: /var/lib/conclave/client.toml
    volumes: ["admin:/var/lib/conclave:ro"]

volumes:
  # The volume "setup" has the key of the authority. No node mounts it.
  setup:
  admin:
  console:
  controller-1:
  controller-2:
  controller-3:
  broker-1:
  broker-2:
  broker-3:
