# patroni_test.go fills in the variables.
scope: shop
name: ${name}
restapi:
  listen: ${api}
  connect_address: ${api}
etcd3:
  hosts: ${members}
bootstrap:
  dcs:
    ttl: ${ttl}
    loop_wait: 2
    retry_timeout: 9
  initdb: [no-sync]
postgresql:
  listen: ${database}
  connect_address: ${database}
  data_dir: ${folder}/data
  bin_dir: ${programs}
  pgpass: ${folder}/pgpass
  authentication:
    superuser: {username: postgres, password: "${password}"}
    replication: {username: replicator, password: "${password}"}
  basebackup: [no-sync, checkpoint: fast]
  parameters:
    unix_socket_directories: ${folder}
    shared_buffers: 16MB
  pg_hba:
    - host all all 127.0.0.0/8 md5
    - host replication all 127.0.0.0/8 md5
watchdog:
  mode: "off"
