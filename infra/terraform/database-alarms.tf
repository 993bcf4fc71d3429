locals {
  cluster_dimensions = { DBClusterIdentifier = local.is_own_database ? local.active_cluster : var.existing_database.cluster_identifier }
  gib                = pow(1024, 3)

  # Each alarm takes the worst instance of the cluster. On Serverless v2, CPU and memory are relative to `max_acu`.
  aurora_alarms = {
    cpu           = { metric = "CPUUtilization", statistic = "Maximum", threshold = 90, problem = "uses over 90% of its CPU" }
    memory        = { metric = "FreeableMemory", statistic = "Minimum", threshold = local.gib / 4, problem = "has less than 256 MiB of free memory" }
    storage       = { metric = "VolumeBytesUsed", statistic = "Maximum", threshold = 100 * 1024 * local.gib, problem = "stores over 100 TiB, and is nearing its volume limit" }
    read-latency  = { metric = "ReadLatency", statistic = "Maximum", threshold = 0.02, problem = "takes over 20 ms to read from storage" }
    write-latency = { metric = "WriteLatency", statistic = "Maximum", threshold = 0.02, problem = "takes over 20 ms to write to storage" }

    # Only provisioned instances report this metric.
    local-storage = { metric = "FreeLocalStorage", statistic = "Minimum", threshold = 2 * local.gib, problem = "has less than 2 GiB for temporary files" }
  }

  # A table's metrics leave out its indexes. The indexes of an existing table are not known here.
  throttled_parts = merge(
    { table = { TableName = local.orders_table_name } },
    { for name in ["por_area_data"] : "index" => { TableName = local.orders_table_name, GlobalSecondaryIndexName = name } if var.existing_orders_table == null },
  )
}

resource "aws_cloudwatch_metric_alarm" "aurora" {
  for_each = { for name, alarm in local.aurora_alarms : name => alarm if var.database_alarms }

  alarm_name          = "${var.name}-database-${each.key}"
  alarm_description   = "Aurora ${each.value.problem}."
  namespace           = "AWS/RDS"
  metric_name         = each.value.metric
  dimensions          = local.cluster_dimensions
  statistic           = each.value.statistic
  period              = 300
  evaluation_periods  = 3
  comparison_operator = each.value.statistic == "Minimum" ? "LessThanThreshold" : "GreaterThanThreshold"
  threshold           = each.value.threshold
  treat_missing_data  = "missing"
  alarm_actions       = [local.topic_arn]
  tags                = local.tags
}

resource "aws_cloudwatch_metric_alarm" "throttling" {
  for_each = {
    for pair in setproduct(keys(local.throttled_parts), ["Read", "Write"]) :
    lower(join("-", pair)) => { part = pair[0], operation = pair[1] } if var.database_alarms
  }

  alarm_name          = "${var.name}-orders-${each.key}-throttling"
  alarm_description   = "DynamoDB has throttled ${lower(each.value.operation)}s of the orders ${each.value.part} for five minutes."
  namespace           = "AWS/DynamoDB"
  metric_name         = "${each.value.operation}ThrottleEvents"
  dimensions          = local.throttled_parts[each.value.part]
  statistic           = "Sum"
  period              = 60
  evaluation_periods  = 5
  comparison_operator = "GreaterThanThreshold"
  threshold           = 0
  treat_missing_data  = "notBreaching"
  alarm_actions       = [local.topic_arn]
  tags                = local.tags
}
