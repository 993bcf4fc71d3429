# A collector beside each service sends its metrics to CloudWatch, for scaling and DNS, and to managed Prometheus.
# Lastro evaluates the same rules itself; Prometheus still alerts when all of Lastro is down.

locals {
  prometheus_count = var.features.prometheus ? 1 : 0

  collector = yamldecode(file("${path.module}/generated/collector.yml"))
  collector_config = var.features.prometheus ? yamlencode(local.collector) : yamlencode({
    receivers  = local.collector.receivers
    processors = local.collector.processors
    exporters  = { awsemf = local.collector.exporters.awsemf }
    service    = { pipelines = { "metrics/cloudwatch" = local.collector.service.pipelines["metrics/cloudwatch"] } }
  })

  collector_containers = {
    for name in local.services : name => {
      name                   = "collector"
      image                  = coalesce(var.collector_image, local.container.collector_image)
      readonlyRootFilesystem = true
      memoryReservation      = local.container.collector_memory_mib
      logConfiguration       = local.log_configuration[name]

      # Lastro keeps running without it. It restarts, because DNS treats a region without metrics as inactive.
      essential     = false
      restartPolicy = { enabled = true, restartAttemptPeriod = 60 }

      environment = concat(
        [
          { name = "AOT_CONFIG_CONTENT", value = replace(local.collector_config, "127.0.0.1:8080", "127.0.0.1:${local.tasks[name].port}") },
          { name = "AWS_REGION", value = local.region },
        ],
        [for workspace in aws_prometheus_workspace.this : { name = "AMP_REMOTE_WRITE_URL", value = "${workspace.prometheus_endpoint}api/v1/remote_write" }],
      )
    }
  }
}

resource "aws_cloudwatch_log_group" "metrics" {
  # checkov:skip=CKV_AWS_338:These records only carry metrics, which CloudWatch keeps separately.
  name              = local.deployment.metrics.log_group
  retention_in_days = 7
  kms_key_id        = local.key_arn
  tags              = local.tags
}

resource "aws_prometheus_workspace" "this" {
  count = local.prometheus_count

  alias = var.name
  tags  = local.tags
}

# Stopped services would trigger the rules about missing processes.
resource "aws_prometheus_rule_group_namespace" "this" {
  count = var.services_running ? local.prometheus_count : 0

  name         = "lastro"
  workspace_id = aws_prometheus_workspace.this[0].id
  data         = file("${path.module}/generated/prometheus-rules.yml")
  tags         = local.tags
  depends_on   = [aws_ecs_service.this]
}

resource "aws_prometheus_alert_manager_definition" "this" {
  count = local.prometheus_count

  workspace_id = aws_prometheus_workspace.this[0].id

  definition = yamlencode({
    alertmanager_config = yamlencode({
      route     = { receiver = "people", group_by = ["alertname"], repeat_interval = "4h" }
      receivers = [{ name = "people", sns_configs = [{ topic_arn = local.topic_arn, sigv4 = { region = local.region } }] }]
    })
  })
}
