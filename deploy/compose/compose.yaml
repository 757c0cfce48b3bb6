# Kafka, a node, and a reader that embeds the topic `articles` into the collection `articles`.
#
#   ./create-secrets && docker compose build && docker compose up -d
name: vicinal

x-vicinal: &vicinal
  image: vicinal:dev
  read_only: true
  tmpfs: ["/tmp:exec,mode=1777"]  # Native libraries are unpacked there.
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped

services:
  vicinal:
    <<: *vicinal
    build:
      context: ../..
      dockerfile: deploy/image/Dockerfile
    environment:
      VICINAL__REST__HOST: 0.0.0.0
      VICINAL__FLIGHT__HOST: 0.0.0.0
      VICINAL__TLS__CERTIFICATE: /run/secrets/node.pem
      VICINAL__TLS__KEY: /run/secrets/node-key.pem
      VICINAL__ACCESS__ADMIN_KEY_FILE: /run/secrets/admin-key
      VICINAL__DATA__DROP_RETENTION: 168h
    secrets: [node.pem, node-key.pem, admin-key]
    volumes: ["vicinal:/var/lib/vicinal"]
    ports: ["127.0.0.1:8740:8740", "127.0.0.1:8741:8741"]
    mem_limit: 2g
    stop_grace_period: 2m
    healthcheck:
      # Flight listens once the collections are open.
      test: [CMD, bash, -c, ": </dev/tcp/127.0.0.1/8741"]
      interval: 5s
      start_period: 10m

  ingest:
    <<: *vicinal
    entrypoint: [bash, -euc]
    command:
      - |
        export VICINAL_API_KEY=$$(</run/secrets/admin-key)
        node='https://vicinal:8740?authorities=/run/secrets/node.pem'
        vicinal collections describe articles --node "$$node" &>/dev/null ||
          vicinal collections create articles --node "$$node" \
            --id string --vector embedding:384:cosine --attribute body:string
        exec vicinal ingest kafka --bootstrap-server kafka:19092 --topic articles \
          --uri 'grpc+tls://vicinal:8741?authorities=/run/secrets/node.pem' \
          --collection articles --embed body=embedding --dead-letter-topic articles-rejected
    secrets: [node.pem, admin-key]
    mem_limit: 1g
    depends_on:
      vicinal: {condition: service_healthy}
      topics: {condition: service_completed_successfully}

  topics:
    image: &kafka apache/kafka:4.4.0
    entrypoint: [bash, -euc]
    command:
      - |
        for topic in articles articles-rejected; do
          /opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka:19092 --create --if-not-exists --topic $$topic
        done
    restart: on-failure
    depends_on: [kafka]

  kafka:
    image: *kafka
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: HOST://0.0.0.0:9092,INTERNAL://0.0.0.0:19092,CONTROLLER://localhost:9093
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9092,INTERNAL://kafka:19092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1
      KAFKA_LOG_DIRS: /var/lib/kafka/data
    volumes: ["kafka:/var/lib/kafka/data"]
    ports: ["127.0.0.1:9092:9092"]
    restart: unless-stopped

volumes:
  vicinal:
  kafka:

secrets:
  node.pem: {file: secrets/node.pem}
  node-key.pem: {file: secrets/node-key.pem}
  admin-key: {file: secrets/admin-key}
