locals {
  streams = regexall("kinesis://([\\w-]+)/([\\w.-]+)", lookup(var.settings, "LASTRO_STREAMS", ""))

  # The ARNs of each kind in the shared description. A statement is left out if its kind has none.
  arns = {
    store             = [module.store.arn]
    replicas          = local.peer_store_arns
    lease             = [for _ in var.multi_region[*] : "arn:${local.partition}:s3:::${local.lease_bucket}"]
    sources           = concat(module.sources[*].arn, [for name in var.source_buckets.names : "arn:${local.partition}:s3:::${name}"])
    source_keys       = var.source_buckets.key_arns
    orders            = [local.orders_table_arn]
    current_orders    = lookup(var.settings, "REPORT_CURRENT_ORDERS", "") != "off" ? [local.orders_table_arn] : []
    glue              = ["arn:${local.partition}:glue:${local.region}:${local.account}"]
    workgroup         = aws_athena_workgroup.this[*].arn
    queue             = [aws_sqs_queue.results.arn]
    services          = [for name in local.services : "arn:${local.partition}:ecs:${local.region}:${local.account}:service/${var.name}/${name}"]
    blocked           = aws_wafv2_ip_set.blocked[*].arn
    database_user     = ["arn:${local.partition}:rds-db:${local.region}:${local.account}:dbuser:${local.database.resource_id}/${local.deployment.database.role}"]
    keys              = concat([local.key_arn], try(var.existing_orders_table.key_arn[*], []))
    streams           = [for match in local.streams : "arn:${local.partition}:kinesis:${match[0]}:${local.account}:stream/${match[1]}"]
    stream_keys       = distinct([for match in local.streams : "arn:${local.partition}:kms:${match[0]}:${local.account}:key/*"])
    metrics_workspace = aws_prometheus_workspace.this[*].arn
    metrics_log       = [aws_cloudwatch_log_group.metrics.arn]

    config         = [for folder in var.config_folder[*] : "arn:${local.partition}:s3:::${folder.bucket}"]
    config_objects = [for folder in var.config_folder[*] : "arn:${local.partition}:s3:::${folder.bucket}/${folder.prefix}/*"]
    config_keys    = flatten([for folder in var.config_folder[*] : folder.key_arn[*]])

    source_database_users = [for each in var.source_database_users : "arn:${local.partition}:rds-db:${local.region}:${local.account}:dbuser:${each.resource_id}/${each.user}"]

    kafka_clusters     = var.msk_clusters[*].arn
    kafka_read_topics  = flatten([for cluster in var.msk_clusters : formatlist("%s/%s", replace(cluster.arn, ":cluster/", ":topic/"), cluster.read_topics)])
    kafka_write_topics = flatten([for cluster in var.msk_clusters : formatlist("%s/%s", replace(cluster.arn, ":cluster/", ":topic/"), cluster.write_topics)])
  }

  task_statements = {
    for role, statements in local.deployment.policies : role => [
      for statement in statements : merge(
        {
          Sid      = statement.sid
          Action   = statement.actions
          Resource = flatten([for arn in local.arns[statement.on] : [for suffix in statement.suffixes : "${arn}${suffix}"]])
        },
        {
          for key in ["Condition"] :
          key => { for condition in statement.conditions : condition.test => { (condition.variable) = local.arns[condition.on] } }
          if length(statement.conditions) > 0
        },
      ) if length(local.arns[statement.on]) > 0
    ]
  }
}

# What Lastro's own code may do. The upgrade task has no such role: it has only the owner's password.
module "task_role" {
  source   = "./modules/role"
  for_each = toset(["api", "worker", "command"])

  name                     = "${local.role_prefix}-${each.key}"
  service                  = "ecs-tasks.amazonaws.com"
  statements               = local.task_statements[each.key]
  permissions_boundary_arn = var.permissions_boundary_arn
  tags                     = local.tags
}

# What ECS needs to start a task.
module "execution_role" {
  source   = "./modules/role"
  for_each = local.task_names

  name                     = "${local.role_prefix}-${each.key}-execution"
  service                  = "ecs-tasks.amazonaws.com"
  permissions_boundary_arn = var.permissions_boundary_arn
  tags                     = local.tags

  statements = [
    # This action has no resource-level permissions.
    { Action = "ecr:GetAuthorizationToken", Resource = "*" },
    { Action = ["ecr:BatchCheckLayerAvailability", "ecr:BatchGetImage", "ecr:GetDownloadUrlForLayer"], Resource = aws_ecr_repository.this.arn },
    { Action = ["logs:CreateLogStream", "logs:PutLogEvents"], Resource = "${aws_cloudwatch_log_group.task[each.key].arn}:*" },
    {
      Action   = "secretsmanager:GetSecretValue"
      Resource = each.key == "upgrade" ? [local.owner_secret_arn] : concat([local.settings_secret_arn], aws_secretsmanager_secret.cache[*].arn)
    },
    {
      Action   = "kms:Decrypt"
      Resource = concat([local.key_arn], each.key == "upgrade" ? try(var.existing_database.owner_secret_key_arn[*], []) : [])
    },
  ]
}
