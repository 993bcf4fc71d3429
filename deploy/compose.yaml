# Lastro on one server. docs/operations/production.md explains how to install it, and compose.md how to operate it.
name: lastro

x-process: &process
  image: ${LASTRO_IMAGE:?set LASTRO_IMAGE in .env}
  init: true
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: [no-new-privileges:true]
  # A process takes up to 25 seconds to finish its requests and jobs.
  stop_grace_period: 30s
  logging: &logging
    driver: local
  # A later file overrides an earlier one.
  env_file:
    - { path: defaults.env }
    - { path: lastro.env, format: raw }
    - { path: secrets.env, format: raw }

x-settings: &settings
  MIGRATE_AT_START: "false"

# This role cannot alter tables. The database has no TLS, because only Compose's own network reaches it.
x-desk: &desk
  <<: *settings
  DATABASE_URL: postgres://lastro_desk:${DESK_PASSWORD:?set DESK_PASSWORD in .env}@postgres:5432/lastro?sslmode=disable
  LASTRO_CONFIG: /etc/lastro

# Without LASTRO_CONFIG, so that a mistake in the folder stops no backup or restore. A setting can still name its files.
x-owner: &owner
  <<: *settings
  DATABASE_URL: postgres://lastro:${OWNER_PASSWORD:?set OWNER_PASSWORD in .env}@postgres:5432/lastro?sslmode=disable

# Every container has the same user, so commands record the host's.
x-operator: &operator
  LASTRO_OPERATOR: ${LASTRO_OPERATOR:-${SUDO_USER:-${USER:-}}}

# A missing folder is an error: an empty one in its place would look like a new installation.
x-mounts:
  - &home { type: bind, source: ./data/lastro, target: /var/lib/lastro, bind: { create_host_path: false } }
  - &database { type: bind, source: ./data/postgres, target: /var/lib/postgresql, bind: { create_host_path: false } }
  - &config { type: bind, source: ./config, target: /etc/lastro, read_only: true, bind: { create_host_path: false } }
  - &backups
    type: bind
    source: ${BACKUP_FOLDER:?set BACKUP_FOLDER in .env}
    target: /var/backups/lastro
    bind: { create_host_path: false }

x-service: &service
  <<: *process
  restart: unless-stopped
  depends_on:
    postgres: { condition: service_healthy }

x-command: &command
  <<: *process
  profiles: [commands]
  healthcheck: { disable: true }

services:
  postgres: &postgres
    image: postgres:18-trixie
    command: [postgres, -c, hba_file=/etc/postgresql/pg_hba.conf, -c, max_connections=200, -c, max_slot_wal_keep_size=4GB]
    environment:
      PGDATA: /var/lib/postgresql/cluster
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?set POSTGRES_PASSWORD in .env}
      OWNER_PASSWORD: ${OWNER_PASSWORD}
      DESK_PASSWORD: ${DESK_PASSWORD}
    volumes:
      - *database
      - ./postgres/pg_hba.conf:/etc/postgresql/pg_hba.conf:ro
      - ./postgres/roles.sql:/docker-entrypoint-initdb.d/roles.sql:ro
    healthcheck:
      # During the first start the server listens only on its socket. While it replays WAL, it is not ready either.
      test:
        - CMD-SHELL
        - PGPASSWORD=$$DESK_PASSWORD psql 'host=127.0.0.1 user=lastro_desk dbname=lastro target_session_attrs=read-write' -c ''
      interval: 5s
      start_period: 1h
    shm_size: 1gb
    stop_grace_period: 2m
    restart: unless-stopped
    logging: *logging

  api:
    <<: *service
    command: [api]
    environment:
      <<: *desk
      # Only the proxy reaches the API, and it replaces the caller's X-Forwarded-For.
      LASTRO_TRUSTED_PROXIES: uniquelocal
    volumes: [*home, *config, *backups]

  worker:
    <<: *service
    command: [worker]
    environment: *desk
    volumes: [*home, *config, *backups]

  backup:
    <<: *service
    command: [backup]
    environment: *owner
    volumes: [*home, *config, *backups]
    # It has no port, so the check asks PostgreSQL whether it is receiving the WAL.
    healthcheck:
      test:
        - CMD
        - node
        - -e
        - >-
          new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL })
          .query("SELECT FROM pg_replication_slots WHERE slot_name = 'lastro_wal' AND active")
          .then(({ rowCount }) => process.exit(rowCount ? 0 : 1))
      start_period: 5m

  proxy:
    image: caddy:2
    ports: ["443:443"]
    volumes:
      - ./Caddyfile:/etc/caddy/Caddyfile:ro
      - ./tls:/etc/tls:ro
    restart: unless-stopped
    logging: *logging

  # docker compose run --rm lastro COMMAND. Files for a command go in work/.
  lastro:
    <<: *command
    command: [doctor]
    environment:
      <<: [*desk, *operator]
    working_dir: /srv/work
    volumes: [*home, *config, *backups, ./work:/srv/work]

  # The same as the tables' owner, to upgrade the schema, take a base backup and restore.
  admin:
    <<: *command
    command: [schema, status]
    environment:
      <<: [*owner, *operator]
    volumes: [*home, *config, *database, *backups]

  # A server for a restored copy, to rehearse a restore. It has no network, so no Lastro process can use it.
  rehearsal:
    <<: *postgres
    profiles: [commands]
    environment:
      PGDATA: /var/lib/postgresql/rehearsal
      DESK_PASSWORD: ${DESK_PASSWORD}
    network_mode: none
    restart: "no"
