output "load_balancer_dns_name" {
  description = "Target of the DNS record for `public_url`, if `dns` is not set."
  value       = aws_lb.this.dns_name
}

output "repository_url" {
  description = "The ECR repository to which to push the image."
  value       = aws_ecr_repository.this.repository_url
}

output "cluster_name" {
  description = "The ECS cluster, for `scripts/lastro-task --cluster`."
  value       = aws_ecs_cluster.this.name
}

output "settings_secret_arn" {
  description = "The secret that holds the secret settings, as a JSON object."
  value       = local.settings_secret_arn
}

output "database" {
  description = "The active cluster's `arn`, `host`, `port` and `resource_id`, and the `owner_secret_arn`."
  value       = merge(local.database, { owner_secret_arn = local.owner_secret_arn })
}

output "create_database_role" {
  description = "Shell commands that create Lastro's database role through the Data API. Run them once, before the first upgrade."
  value = join(" &&\n", [
    for sql in local.deployment.database.bootstrap_sql :
    "aws rds-data execute-statement --region ${local.region} --resource-arn ${local.database.arn} --secret-arn '${local.owner_secret_arn}' --database ${local.deployment.database.name} --sql '${replace(sql, "'", "'\\''")}'"
  ])
}

output "environment" {
  description = "Environment variables of the API, the workers and commands, without the secrets."
  value       = local.environment
}

output "secret_settings" {
  description = "Names of the settings that ECS adds from Secrets Manager."
  value       = keys(local.secrets)
}

output "task_role_arns" {
  description = "The roles `api`, `worker` and `command`, for the policies of buckets and keys in other accounts."
  value       = { for name, role in module.task_role : name => role.arn }
}

output "task_role_policies" {
  description = "The policies of those roles, as JSON."
  value       = { for name, role in module.task_role : name => role.policy }
}

output "network" {
  description = "`vpc_id`, `service_subnet_ids`, the tasks' `security_group_id`, and for a created VPC the `route_table_ids` that need a route to the bank and the `nat_addresses`."
  value = {
    vpc_id             = local.vpc_id
    service_subnet_ids = local.service_subnet_ids
    security_group_id  = aws_security_group.tasks.id
    route_table_ids    = aws_route_table.services[*].id
    nat_addresses      = aws_eip.nat[*].public_ip
  }
}

output "migration_machine" {
  description = "What a machine needs to run `lastro migrate`: `subnet_ids`, `security_group_id`, its role's `policy`, and a shell `script` with the settings."
  value = {
    subnet_ids        = local.service_subnet_ids
    security_group_id = aws_security_group.tasks.id
    policy            = local.machine_policy
    script            = local.machine_script
  }
}

output "key_arn" {
  description = "The KMS key of the data."
  value       = local.key_arn
}

output "store_bucket" {
  description = "The bucket of the object store."
  value       = module.store.name
}

output "source_bucket" {
  description = "The source bucket, if the module created one."
  value       = one(module.sources[*].name)
}

output "results_queue_url" {
  description = "The SQS queue of this region's results."
  value       = aws_sqs_queue.results.url
}

output "orders_table_name" {
  description = "The DynamoDB table of orders."
  value       = local.orders_table_name
}

output "alerts_topic_arn" {
  description = "The SNS topic of alarms and findings."
  value       = local.topic_arn
}

output "dms_task_arn" {
  description = "The DMS task, if `sql_server` is set. Terraform does not start it."
  value       = one(aws_dms_replication_task.this[*].replication_task_arn)
}

output "peer" {
  description = "Pass this to `peer` of the other region's instance."
  value       = { store_bucket = module.store.name, key_arn = local.key_arn }
}

output "primary" {
  description = "Pass this to `primary` of the standby's instance. Null unless this is the primary."
  value = !local.is_primary ? null : {
    global_cluster_identifier = one(aws_rds_global_cluster.this[*].id)
    engine_version            = var.database.engine_version
    lease_bucket              = local.lease_bucket
    orders_table_name         = local.orders_table_name

    # A replica has the ARN of its secret, with the other region.
    owner_secret_arn    = replace(local.owner_secret_arn, ":${local.region}:", ":${var.multi_region.peer_region}:")
    settings_secret_arn = replace(local.settings_secret_arn, ":${local.region}:", ":${var.multi_region.peer_region}:")
  }
}
