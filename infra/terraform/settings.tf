locals {
  # Values for the placeholders of the shared description. A setting is left out if one of its placeholders is absent.
  placeholders = merge(
    {
      region              = local.region
      database_host       = local.database.host
      database_port       = tostring(local.database.port)
      backup_keep_days    = tostring(local.deployment.database.backup_keep_days)
      store_bucket        = module.store.name
      queue_url           = aws_sqs_queue.results.url
      orders_table        = local.orders_table_name
      cluster             = aws_ecs_cluster.this.name
      trusted_proxies     = join(",", local.balancer_cidrs)
      public_url          = var.public_url
      oidc_issuer         = var.oidc_issuer
      oidc_filters_scopes = tostring(var.oidc_filters_scopes)
    },
    { for text in var.oidc_identity[*] : "oidc_identity" => text },
    { for url in var.partners_url[*] : "partners_url" => url },
    { for folder in var.config_folder[*] : "config_url" => "s3://${folder.bucket}/${folder.prefix}" },
    { for workgroup in aws_athena_workgroup.this : "workgroup" => workgroup.name },
    { for set in aws_wafv2_ip_set.blocked : "blocked_ip_set_arn" => set.arn },
    [for regions in var.multi_region[*] : {
      replica_bucket = var.peer.store_bucket
      replica_region = regions.peer_region
      lease_bucket   = local.lease_bucket
      lease_region   = regions.lease_region
    }]...
  )

  rendered_settings = {
    for list in ["environment", "upgrade_environment"] : list => {
      for setting in local.deployment[list] : setting.name => templatestring(setting.value, local.placeholders)
      if length(setsubtract(setting.uses, keys(local.placeholders))) == 0
    }
  }
  environment = merge(var.settings, local.rendered_settings.environment)

  managed_settings = concat(local.deployment.environment[*].name, local.deployment.secrets, var.features.cache ? ["REDIS_URL"] : [])

  # ECS reads these when a task starts, from the secret's ARN and a JSON key.
  secrets = merge(
    { for name in concat(local.deployment.secrets, distinct(var.secret_settings)) : name => "${local.settings_secret_arn}:${name}::" },
    { for secret in aws_secretsmanager_secret.cache : "REDIS_URL" => secret.arn },
  )
  command_secrets = merge({ for name in toset(var.command_secret_settings) : name => "${local.settings_secret_arn}:${name}::" }, local.secrets)
}
