# One file, because OpenTofu cannot share a mock provider between files.

mock_provider "aws" {
  mock_data "aws_caller_identity" { defaults = { account_id = "111122223333" } }
  mock_data "aws_partition" { defaults = { partition = "aws", dns_suffix = "amazonaws.com" } }
  mock_data "aws_region" { defaults = { region = "sa-east-1" } }
  mock_data "aws_subnet" { defaults = { cidr_block = "10.1.2.0/24" } }
  mock_data "aws_rds_cluster" {
    defaults = { endpoint = "bank.cluster.example", port = 5432, cluster_resource_id = "cluster-BANK", iam_database_authentication_enabled = true }
  }

  # The provider checks the format of ARNs, also of mocked ones.
  mock_resource "aws_appautoscaling_policy" { defaults = { arn = "arn:aws:autoscaling:sa-east-1:111122223333:scalingPolicy:mock" } }
  mock_resource "aws_cloudwatch_event_bus" { defaults = { arn = "arn:aws:events:sa-east-1:111122223333:event-bus/mock" } }
  mock_resource "aws_cloudwatch_log_group" { defaults = { arn = "arn:aws:logs:sa-east-1:111122223333:log-group:mock" } }
  mock_resource "aws_dms_endpoint" { defaults = { endpoint_arn = "arn:aws:dms:sa-east-1:111122223333:endpoint:source" } }
  mock_resource "aws_dms_replication_instance" { defaults = { replication_instance_arn = "arn:aws:dms:sa-east-1:111122223333:rep:mock" } }
  mock_resource "aws_dms_s3_endpoint" { defaults = { endpoint_arn = "arn:aws:dms:sa-east-1:111122223333:endpoint:target" } }
  mock_resource "aws_iam_role" { defaults = { arn = "arn:aws:iam::111122223333:role/mock" } }
  mock_resource "aws_kms_key" { defaults = { arn = "arn:aws:kms:sa-east-1:111122223333:key/mock" } }
  mock_resource "aws_lb" { defaults = { arn = "arn:aws:elasticloadbalancing:sa-east-1:111122223333:loadbalancer/app/mock/1" } }
  mock_resource "aws_lb_target_group" { defaults = { arn = "arn:aws:elasticloadbalancing:sa-east-1:111122223333:targetgroup/mock/1" } }
  mock_resource "aws_rds_cluster" { defaults = { arn = "arn:aws:rds:sa-east-1:111122223333:cluster:mock" } }
  mock_resource "aws_s3_bucket" { defaults = { arn = "arn:aws:s3:::mock" } }
  mock_resource "aws_secretsmanager_secret" { defaults = { arn = "arn:aws:secretsmanager:sa-east-1:111122223333:secret:mock" } }
  mock_resource "aws_sns_topic" { defaults = { arn = "arn:aws:sns:sa-east-1:111122223333:mock" } }
  mock_resource "aws_sqs_queue" { defaults = { arn = "arn:aws:sqs:sa-east-1:111122223333:mock.fifo" } }
  mock_resource "aws_wafv2_ip_set" { defaults = { arn = "arn:aws:wafv2:sa-east-1:111122223333:regional/ipset/mock/1" } }
  mock_resource "aws_wafv2_web_acl" { defaults = { arn = "arn:aws:wafv2:sa-east-1:111122223333:regional/webacl/mock/1" } }
  mock_resource "aws_serverlessapplicationrepository_cloudformation_stack" {
    defaults = { outputs = { RotationLambdaARN = "arn:aws:lambda:sa-east-1:111122223333:function:mock" } }
  }
}

variables {
  image_tag       = "0.3.0"
  public_url      = "https://desk.bank.example"
  certificate_arn = "arn:aws:acm:sa-east-1:111122223333:certificate/1"
  caller_cidrs    = ["10.0.0.0/8"]
  oidc_issuer     = "https://id.bank.example"
  network         = { cidr = "10.96.0.0/16", zones = ["sa-east-1a", "sa-east-1b"] }
}

run "without_data_workers" {
  command = plan

  assert {
    condition     = join(" ", keys(aws_ecs_task_definition.this)) == "api command upgrade worker" && length(aws_ecs_cluster_capacity_providers.this) == 0 && join(" ", local.tasks.worker.command) == "worker"
    error_message = "By default, the workers do everything."
  }
}

run "data_workers_on_spot" {
  command = plan

  variables {
    data_workers = { spot = true, memory = 16384 }
  }

  assert {
    condition     = join(" ", local.tasks.worker.command) == "worker --role desk" && join(" ", local.tasks.data-worker.command) == "worker --role data" && aws_ecs_task_definition.this["data-worker"].memory == "16384"
    error_message = "Each service must have its role and size."
  }

  assert {
    condition     = one(aws_ecs_service.this["data-worker"].capacity_provider_strategy).capacity_provider == "FARGATE_SPOT" && aws_ecs_service.this["worker"].launch_type == "FARGATE"
    error_message = "Only data workers may be interrupted."
  }
}

run "new_installation" {
  command = plan

  variables {
    upgrade_image_tag       = "0.4.0"
    command_secret_settings = ["MIGRATE_SOURCE"]
    account_services        = { image_scanning = true, threat_detection = true, trail = true }
    monthly_budget_usd      = 6000
    area_event_buses        = { CRD01 = "arn:aws:events:sa-east-1:444455556666:event-bus/credit" }
  }

  assert {
    condition     = output.environment.OBJECT_STORE == "s3://lastro-store-111122223333-sa-east-1" && output.environment.BACKUP_KEEP_DAYS == "35"
    error_message = "The settings must name the store and the cluster's backup retention."
  }

  assert {
    condition     = length(setintersection(keys(output.environment), ["REGION_LEASE", "OBJECT_STORE_REPLICAS", "PARTNERS_URL", "LASTRO_CONFIG"])) == 0
    error_message = "A setting without a value must be left out."
  }

  assert {
    condition     = toset(keys(local.arns)) == toset(keys(local.deployment.arn_kinds))
    error_message = "The module must supply every kind of ARN in the shared description."
  }

  assert {
    condition     = alltrue([for policy in output.task_role_policies : !strcontains(policy, "\"*\"")]) && strcontains(output.task_role_policies.api, "dynamodb:Scan") && !can(regex("dynamodb:(Put|Update|Delete|BatchWrite)", output.task_role_policies.api))
    error_message = "No task role may have a wildcard resource, and the API reads DynamoDB but must not write to it."
  }

  assert {
    condition     = keys(local.tasks.upgrade.secrets) == ["PGPASSWORD"] && endswith(local.lastro_containers.upgrade.image, ":0.4.0") && endswith(local.lastro_containers.api.image, ":0.3.0")
    error_message = "Only the upgrade gets the new image, and it gets only the owner's password."
  }

  assert {
    condition     = can(local.tasks.command.secrets.MIGRATE_SOURCE) && !can(local.tasks.worker.secrets.MIGRATE_SOURCE) && can(local.tasks.worker.secrets.REDIS_URL)
    error_message = "Workers get the cache, but not the secrets of commands."
  }

  assert {
    condition = alltrue([
      for prefix in ["scratch/athena/", "messages/"] :
      anytrue([for rule in module.store.lifecycle_rules : rule.filter[0].prefix == prefix && try(rule.expiration[0].days > 0, false)])
    ])
    error_message = "Athena's results and large messages must expire."
  }

  assert {
    condition = anytrue([
      for rule in module.store.lifecycle_rules :
      try(rule.expiration[0].expired_object_delete_marker && rule.noncurrent_version_expiration[0].noncurrent_days == 36, false)
    ])
    error_message = "Old versions must outlive the backups, and expired delete markers must be removed."
  }

  assert {
    condition     = alltrue([for group in yamldecode(aws_prometheus_rule_group_namespace.this[0].data).groups : !can(regex("^[12]?\\ds$", group.interval))])
    error_message = "Managed Prometheus requires rule intervals of at least 30 seconds."
  }

  assert {
    condition     = aws_cloudwatch_metric_alarm.backlog[0].metric_name == "lastro_worker_backlog_seconds" && strcontains(local.collector_containers.worker.environment[0].value, "127.0.0.1:8082")
    error_message = "Workers must scale by the jobs that wait for a worker, read from the worker's port."
  }

  assert {
    condition     = length(aws_cloudwatch_metric_alarm.aurora) + length(aws_cloudwatch_metric_alarm.throttling) == 0
    error_message = "Database alarms must be asked for."
  }
}

run "database_options" {
  command = plan

  variables {
    database_alarms         = true
    command_secret_settings = ["MIGRATE_SOURCE"]
    settings                = { REPORT_CURRENT_ORDERS = "off", BANK_NAME = "Banco d'Oeste" }
  }

  assert {
    condition     = !strcontains(output.task_role_policies.api, "dynamodb:")
    error_message = "With REPORT_CURRENT_ORDERS off, the API must not reach DynamoDB."
  }

  assert {
    condition     = aws_cloudwatch_metric_alarm.aurora["memory"].comparison_operator == "LessThanThreshold" && aws_cloudwatch_metric_alarm.aurora["cpu"].dimensions.DBClusterIdentifier == "lastro"
    error_message = "The alarms must watch the active cluster."
  }

  assert {
    condition     = toset(keys(aws_cloudwatch_metric_alarm.throttling)) == toset(["index-read", "index-write", "table-read", "table-write"])
    error_message = "Throttling must be watched on the table and on its index."
  }

  assert {
    condition = !can(regex("/app/|/var/lib/", output.migration_machine.script)) && alltrue([
      for text in ["?sslmode=verify-full&passwordfrom=aws-iam'", "export BANK_NAME='Banco d'\\''Oeste'", "export MIGRATE_SOURCE="] :
      strcontains(output.migration_machine.script, text)
    ])
    error_message = "The migration machine gets quoted settings that verify Aurora, without the image's paths."
  }

  assert {
    condition     = strcontains(output.migration_machine.policy, "rds-db:connect") && strcontains(output.migration_machine.policy, "secretsmanager:GetSecretValue")
    error_message = "The migration machine must reach Aurora and the secret settings."
  }
}

run "existing_resources" {
  command = plan

  variables {
    network               = null
    existing_network      = { vpc_id = "vpc-1", service_subnet_ids = ["subnet-1", "subnet-2"], database_subnet_ids = ["subnet-3", "subnet-4"] }
    existing_key          = { arn = "arn:aws:kms:sa-east-1:111122223333:key/bank" }
    existing_orders_table = { name = "bank-orders", key_arn = "arn:aws:kms:sa-east-1:111122223333:key/table" }
    existing_alerts_topic = { arn = "arn:aws:sns:sa-east-1:111122223333:bank" }
    existing_database     = { cluster_identifier = "bank", security_group_id = "sg-1", owner_secret_arn = "arn:aws:secretsmanager:sa-east-1:111122223333:secret:bank" }
    database              = { create = false }
    source_buckets        = { names = ["bank-files"], key_arns = ["arn:aws:kms:sa-east-1:111122223333:key/files"] }
    settings              = { LASTRO_STREAMS = "cards=kinesis://us-east-1/cards" }
    features              = { prometheus = false, firewall = false, cache = false }
    services_running      = false
    sql_server            = { secret_arn = "arn:aws:secretsmanager:sa-east-1:111122223333:secret:sql", database = "Consorcio", create_account_roles = true }
  }

  assert {
    condition     = length(aws_vpc.this) + length(aws_kms_key.data) + length(aws_dynamodb_table.orders) + length(aws_rds_cluster.this) + length(aws_sns_topic.alerts) == 0
    error_message = "The module must not create what the bank supplies."
  }

  assert {
    condition     = strcontains(output.environment.DATABASE_URL, "@bank.cluster.example:5432/") && output.environment.LASTRO_ORDERS_TABLE == "bank-orders"
    error_message = "The settings must name the bank's cluster and table."
  }

  assert {
    condition = alltrue([
      for text in ["table/bank-orders\"", "key/table\"", ":::bank-files/*", "key/files\"", "dbuser:cluster-BANK/", "kinesis:us-east-1:111122223333:stream/cards", "kms:EncryptionContext"] :
      strcontains(output.task_role_policies.worker, text)
    ])
    error_message = "Workers must reach the bank's table, bucket, cluster and stream, and their keys."
  }

  assert {
    condition     = aws_appautoscaling_target.this["api"].max_capacity == 0 && !aws_cloudwatch_metric_alarm.no_api.actions_enabled && !strcontains(local.collector_config, "prometheusremotewrite")
    error_message = "Stopped services must run no tasks and send no alarm, and the collector must not need Prometheus."
  }
}

run "restored_cluster" {
  command = plan

  variables {
    database = { active = "lastro-restored", restores = { lastro-restored = { source = "lastro", time = "2026-06-12T14:30:00Z" } } }
  }

  assert {
    condition     = keys(aws_rds_cluster.this) == ["lastro", "lastro-restored"] && aws_rds_cluster.this["lastro-restored"].deletion_protection
    error_message = "A restore must keep the original cluster, and protect the active one."
  }

  assert {
    condition     = strcontains(output.environment.DATABASE_URL, "@${aws_rds_cluster.this["lastro-restored"].endpoint}:") && strcontains(output.task_role_policies.api, "dbuser:${aws_rds_cluster.this["lastro-restored"].cluster_resource_id}/")
    error_message = "The settings and the policies must follow the restored cluster."
  }
}

run "primary" {
  command = plan

  variables {
    multi_region = { role = "primary", peer_region = "us-east-1", lease_region = "us-west-2" }
    peer         = { store_bucket = "peer-store", key_arn = "arn:aws:kms:us-east-1:111122223333:key/peer" }
    dns          = { zone_id = "Z1" }
  }

  assert {
    condition     = output.environment.REGION_LEASE == "s3://lastro-lease-111122223333?region=us-west-2" && output.environment.OBJECT_STORE_REPLICAS == "s3://peer-store?region=us-east-1"
    error_message = "The settings must name the lease and the replica."
  }

  assert {
    condition     = strcontains(output.primary.settings_secret_arn, ":us-east-1:") && module.lease[0].lifecycle_rules[0].expiration[0].expired_object_delete_marker
    error_message = "The standby must get its own region's secret, and the lease must not collect delete markers."
  }

  assert {
    condition     = aws_cloudwatch_metric_alarm.inactive[0].metric_name == "lastro_region_active" && aws_route53_record.this[0].failover_routing_policy[0].type == "PRIMARY"
    error_message = "DNS must follow a metric that an idle active region exports."
  }
}

run "standby" {
  command = plan

  variables {
    multi_region = { role = "standby", peer_region = "us-east-1", lease_region = "us-west-2" }
    peer         = { store_bucket = "peer-store", key_arn = "arn:aws:kms:us-east-1:111122223333:key/peer" }
    dns          = { zone_id = "Z1" }

    primary = {
      global_cluster_identifier = "lastro-global"
      engine_version            = "18.6"
      lease_bucket              = "lease"
      orders_table_name         = "ordens"
      owner_secret_arn          = "arn:aws:secretsmanager:sa-east-1:111122223333:secret:owner"
      settings_secret_arn       = "arn:aws:secretsmanager:sa-east-1:111122223333:secret:settings"
    }
  }

  assert {
    condition     = length(aws_secretsmanager_secret.owner) + length(aws_secretsmanager_secret_version.owner) + length(aws_secretsmanager_secret_rotation.owner) + length(aws_secretsmanager_secret.settings) == 0
    error_message = "The standby must not write to the replicas of the secrets."
  }

  assert {
    condition     = aws_rds_cluster.this["lastro"].global_cluster_identifier == "lastro-global" && aws_route53_record.this[0].failover_routing_policy[0].type == "SECONDARY"
    error_message = "The standby must join the global database and the DNS record."
  }

  assert {
    condition     = data.aws_ecr_image.running[0].image_tag == "0.3.0" && output.environment.MESSAGES_SQS_URL == aws_sqs_queue.results.url
    error_message = "The standby must have the image, and use its own queue."
  }
}

run "lake_sharing" {
  command = plan

  variables {
    lake_sharing = {
      administrators = ["arn:aws:iam::111122223333:role/terraform"]
      readers        = { CRD01 = "arn:aws:iam::111122223333:role/credit", SEG01 = "arn:aws:iam::111122223333:role/insurance" }
      common_tables  = ["gold.areas"]
      filters_json   = <<-JSON
        [
          {"TableData": {"DatabaseName": "gold", "TableName": "areas", "Name": "lastro-all", "RowFilter": {"AllRowsWildcard": {}}, "ColumnWildcard": {"ExcludedColumnNames": []}}},
          {"TableData": {"DatabaseName": "gold", "TableName": "restricted", "Name": "lastro-all", "RowFilter": {"AllRowsWildcard": {}}, "ColumnWildcard": {"ExcludedColumnNames": []}}},
          {"TableData": {"DatabaseName": "gold", "TableName": "envelopes", "Name": "lastro-all", "RowFilter": {"AllRowsWildcard": {}}, "ColumnWildcard": {"ExcludedColumnNames": ["requisitante_id"]}}},
          {"TableData": {"DatabaseName": "gold", "TableName": "envelopes", "Name": "lastro-area-CRD01", "RowFilter": {"FilterExpression": "area_id = 'CRD01'"}, "ColumnWildcard": {"ExcludedColumnNames": ["requisitante_id"]}}}
        ]
      JSON
    }
  }

  assert {
    condition = { for key, grant in aws_lakeformation_permissions.table : key => grant.data_cells_filter[0].name } == {
      "CRD01/gold.areas"     = "lastro-all"
      "CRD01/gold.envelopes" = "lastro-area-CRD01"
      "SEG01/gold.areas"     = "lastro-all"
    }
    error_message = "An area may read only its own rows and the common tables."
  }

  assert {
    condition     = keys(aws_lakeformation_opt_in.table) == keys(aws_lakeformation_permissions.table) && length(aws_lakeformation_opt_in.database) == 2
    error_message = "Every shared table and database needs an opt-in."
  }

  assert {
    condition     = length(aws_lakeformation_data_lake_settings.this[0].admins) == 1 && contains(aws_lakeformation_permissions.publisher["worker"].permissions, "DATA_LOCATION_ACCESS")
    error_message = "The lake needs an administrator, and workers need access to the registered location."
  }
}

run "invalid_input" {
  command = plan

  variables {
    caller_cidrs   = ["0.0.0.0/0"]
    settings       = { DATABASE_URL = "postgres://elsewhere" }
    source_buckets = { names = ["*"] }
    existing_key   = { arn = "alias/bank" }

    lake_sharing = {
      administrators = []
      readers        = {}
      common_tables  = ["gold.envelopes"]
      filters_json   = "[{\"TableData\": {\"DatabaseName\": \"gold\", \"TableName\": \"envelopes\", \"Name\": \"lastro-area-CRD01\"}}]"
    }
  }

  expect_failures = [var.caller_cidrs, var.settings, var.source_buckets, var.existing_key, var.lake_sharing]
}

run "config_folder_with_wildcard" {
  command = plan

  variables {
    config_folder = { bucket = "bank-config", prefix = "*" }
  }

  expect_failures = [var.config_folder]
}

run "leaves_an_existing_database_log_group_alone" {
  command = plan

  variables {
    manage_database_logs = false
  }

  assert {
    condition     = length(aws_cloudwatch_log_group.database) == 0
    error_message = "An existing installation already has Aurora's log group, so creating it would fail the apply."
  }

  assert {
    condition     = aws_sqs_queue.results.fifo_throughput_limit == "perMessageGroupId" && aws_sqs_queue.results.deduplication_scope == "messageGroup"
    error_message = "The results queue needs both settings for high throughput."
  }
}

run "database_logs_and_source_users" {
  variables {
    source_database_users = [{ resource_id = "cluster-ABC123", user = "reader" }]
  }

  assert {
    condition     = aws_cloudwatch_log_group.database["lastro"].name == "/aws/rds/cluster/lastro/postgresql"
    error_message = "The log group must have the name that Aurora writes to."
  }

  assert {
    condition     = join(",", [for role, statements in local.task_statements : role if strcontains(jsonencode(statements), "dbuser:cluster-ABC123/reader")]) == "command,worker"
    error_message = "Workers and commands, but not the API, must be able to sign in to a source."
  }
}

run "installed_without_autoscaling" {
  variables {
    services_running = false
    features         = { autoscaling = false }
    msk_clusters     = [{ arn = "arn:aws:kafka:sa-east-1:111122223333:cluster/bank/1-a", read_topics = ["cards"] }]
    config_folder    = { bucket = "bank-config", prefix = "lastro/v7", key_arn = "arn:aws:kms:sa-east-1:111122223333:key/config" }
  }

  assert {
    condition     = alltrue([for name in ["api", "worker", "command"] : local.tasks[name].environment.LASTRO_CONFIG == "s3://bank-config/lastro/v7"])
    error_message = "The API, the workers and commands must get the configuration folder."
  }

  assert {
    condition = alltrue([
      for statements in values(local.task_statements) :
      [for each in statements : "${join(",", each.Action)} ${join(",", each.Resource)}" if startswith(each.Sid, "Config")] == [
        "s3:ListBucket arn:aws:s3:::bank-config",
        "s3:GetObject arn:aws:s3:::bank-config/lastro/v7/*",
        "kms:Decrypt arn:aws:kms:sa-east-1:111122223333:key/config",
      ]
    ])
    error_message = "Every task must be able to read the folder, and none to change it."
  }

  assert {
    condition     = aws_ecs_service.this["api"].desired_count == 0
    error_message = "The services must not start before the schema exists."
  }

  assert {
    condition     = local.lastro_containers.worker.memory == 8064 && local.lastro_containers.command.memory == 8192
    error_message = "Each container must know how much of its task's memory it has."
  }

  assert {
    condition     = local.tasks.api.environment.SQL_MEMORY == "500MB" && !can(local.tasks.worker.environment.SQL_MEMORY)
    error_message = "Two queries must fit in the API's task."
  }

  assert {
    condition = (
      strcontains(output.task_role_policies.worker, "arn:aws:kafka:sa-east-1:111122223333:topic/bank/1-a/cards") &&
      strcontains(output.task_role_policies.worker, "kafka-cluster:ReadData") &&
      !strcontains(output.task_role_policies.worker, "kafka-cluster:WriteData\"") &&
      !strcontains(output.task_role_policies.api, "kafka")
    )
    error_message = "Only workers may read the listed topics, and they must not write to them."
  }
}

run "started_without_autoscaling" {
  variables {
    features = { autoscaling = false }
  }

  assert {
    condition     = aws_ecs_service.this["api"].desired_count == 3 && aws_ecs_service.this["worker"].desired_count == 2
    error_message = "services_running must start the services."
  }
}

run "stopped_without_autoscaling" {
  variables {
    services_running = false
    features         = { autoscaling = false }
  }

  assert {
    condition     = alltrue([for service in aws_ecs_service.this : service.desired_count == 0])
    error_message = "services_running must stop the services."
  }
}

# The steps of "Restoring the database" in docs/operations/aws.md, each on the state of the one before.
run "running_before_restore" {
  assert {
    condition     = alltrue([for name in ["api", "worker"] : aws_appautoscaling_target.this[name].min_capacity > 0])
    error_message = "The services must be running."
  }
}

run "stopped_for_restore" {
  variables {
    services_running = false
  }

  assert {
    condition     = alltrue([for name in ["api", "worker"] : aws_appautoscaling_target.this[name].max_capacity == 0])
    error_message = "The first apply must stop both services."
  }

  assert {
    condition     = keys(aws_rds_cluster.this) == ["lastro"] && strcontains(output.environment.DATABASE_URL, "@${aws_rds_cluster.this["lastro"].endpoint}:")
    error_message = "Stopping must not wait for a change of the database."
  }
}

run "restored_while_stopped" {
  variables {
    services_running = false
    database         = { active = "lastro-0612", restores = { lastro-0612 = { snapshot = "lastro-final" } } }
  }

  assert {
    condition     = alltrue([for name in ["api", "worker"] : aws_appautoscaling_target.this[name].max_capacity == 0])
    error_message = "No task may accept orders during the restore."
  }

  assert {
    condition     = aws_rds_cluster.this["lastro-0612"].snapshot_identifier == "lastro-final" && strcontains(output.environment.DATABASE_URL, "@${aws_rds_cluster.this["lastro-0612"].endpoint}:")
    error_message = "Commands must reach the cluster that was restored from the snapshot."
  }
}

run "started_after_restore" {
  variables {
    database = { active = "lastro-0612", restores = { lastro-0612 = { snapshot = "lastro-final" } } }
  }

  assert {
    condition     = alltrue([for name in ["api", "worker"] : aws_appautoscaling_target.this[name].min_capacity > 0]) && strcontains(output.environment.DATABASE_URL, "@${aws_rds_cluster.this["lastro-0612"].endpoint}:")
    error_message = "The services must start on the restored cluster."
  }
}

run "own_disk_size" {
  variables {
    database = { active = "lastro-0612", restores = { lastro-0612 = { snapshot = "lastro-final" } } }
    disk_gib = { worker = 150 }
  }

  assert {
    condition     = [for name in ["api", "worker", "command"] : aws_ecs_task_definition.this[name].ephemeral_storage[0].size_in_gib] == [100, 150, 150]
    error_message = "Workers and commands must get the given disk, and the API its default."
  }
}
