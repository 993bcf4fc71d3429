locals {
  # A task that cannot pull its image or read its secret has no exit code.
  bad_endings = {
    failed      = { containers = { exitCode = [{ anything-but = 0 }] } }
    not-started = { stopCode = ["TaskFailedToStart"] }
  }
}

resource "aws_cloudwatch_event_rule" "stopped" {
  for_each = local.bad_endings

  name = "${var.name}-${each.key}"
  tags = local.tags

  event_pattern = jsonencode({
    source      = ["aws.ecs"]
    detail-type = ["ECS Task State Change"]
    detail      = merge({ clusterArn = [aws_ecs_cluster.this.arn], lastStatus = ["STOPPED"] }, each.value)
  })
}

resource "aws_cloudwatch_event_target" "stopped" {
  for_each = local.bad_endings

  rule      = aws_cloudwatch_event_rule.stopped[each.key].name
  target_id = "alerts"
  arn       = var.alerts_topic_arn

  input_transformer {
    input_paths    = { task = "$.detail.taskArn" }
    input_template = "\"Lastro task ${each.key}: <task>. See its stopped reason, and the log group ${aws_cloudwatch_log_group.this.name}.\""
  }
}

resource "aws_cloudwatch_metric_alarm" "dropped" {
  alarm_name          = "${var.name}-dropped"
  alarm_description   = "The scheduler could not start Lastro's task. CloudTrail has the error of RunTask."
  namespace           = "AWS/Scheduler"
  metric_name         = "InvocationDroppedCount"
  dimensions          = { ScheduleGroup = aws_scheduler_schedule_group.this.name }
  statistic           = "Sum"
  period              = 300
  evaluation_periods  = 1
  comparison_operator = "GreaterThanThreshold"
  threshold           = 0
  treat_missing_data  = "notBreaching"
  alarm_actions       = [var.alerts_topic_arn]
  tags                = local.tags
}

# RunTask can succeed without creating a task, as when Fargate has no capacity. That leaves no event, and neither does a
# disabled schedule or a task that hangs.
resource "aws_cloudwatch_log_metric_filter" "passes" {
  name           = "passes"
  log_group_name = aws_cloudwatch_log_group.this.name
  pattern        = "{ $.msg = \"pass finished\" }"

  metric_transformation {
    namespace = "Lastro/${var.name}"
    name      = "Passes"
    value     = "1"
  }
}

resource "aws_cloudwatch_metric_alarm" "silent" {
  alarm_name          = "${var.name}-silent"
  alarm_description   = "No pass of Lastro has finished for ${var.schedule.alarm_hours} hours, or since the installation."
  namespace           = aws_cloudwatch_log_metric_filter.passes.metric_transformation[0].namespace
  metric_name         = aws_cloudwatch_log_metric_filter.passes.metric_transformation[0].name
  statistic           = "Sum"
  period              = 3600
  evaluation_periods  = var.schedule.alarm_hours
  comparison_operator = "LessThanThreshold"
  threshold           = 1
  treat_missing_data  = "breaching"
  alarm_actions       = [var.alerts_topic_arn]
  tags                = local.tags
}
