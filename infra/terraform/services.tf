locals {
  scaled_services = toset([for name in local.services : name if var.features.autoscaling])
  backlog         = local.deployment.metrics.scaling
  spot_services   = [for workers in var.data_workers[*] : "data-worker" if workers.spot]
}

resource "aws_ecs_cluster_capacity_providers" "this" {
  count = length(var.data_workers[*])

  cluster_name       = aws_ecs_cluster.this.name
  capacity_providers = ["FARGATE", "FARGATE_SPOT"]
}

# Without autoscaling there are no limits to change, so starting or stopping replaces the services.
resource "terraform_data" "unscaled_services_running" {
  input = var.features.autoscaling || var.services_running
}

resource "aws_ecs_service" "this" {
  for_each = local.services

  name                               = each.key
  cluster                            = aws_ecs_cluster.this.arn
  task_definition                    = aws_ecs_task_definition.this[each.key].arn
  launch_type                        = contains(local.spot_services, each.key) ? null : "FARGATE"
  desired_count                      = var.services_running ? local.tasks[each.key].min_tasks : 0
  deployment_minimum_healthy_percent = 100
  deployment_maximum_percent         = 200
  availability_zone_rebalancing      = "ENABLED"
  health_check_grace_period_seconds  = local.container.health_start_seconds
  propagate_tags                     = "SERVICE"
  tags                               = local.tags

  # Otherwise `apply` reports success before the new tasks have started.
  wait_for_steady_state = var.services_running

  # The provider requires this for a change of capacity provider.
  force_new_deployment = each.key == "data-worker" ? true : null

  # An interruption sends SIGTERM, so a run stops between two commits and resumes in the next task.
  dynamic "capacity_provider_strategy" {
    for_each = setintersection(local.spot_services, [each.key])

    content {
      capacity_provider = "FARGATE_SPOT"
      weight            = 1
    }
  }

  deployment_circuit_breaker {
    enable   = true
    rollback = true
  }

  network_configuration {
    subnets          = local.service_subnet_ids
    security_groups  = [aws_security_group.tasks.id]
    assign_public_ip = false
  }

  dynamic "load_balancer" {
    for_each = each.key == "api" ? [local.deployment.tasks.api.port] : []

    content {
      target_group_arn = aws_lb_target_group.api.arn
      container_name   = "api"
      container_port   = load_balancer.value
    }
  }

  lifecycle {
    # Auto Scaling owns the count. `services_running` works through its limits.
    ignore_changes       = [desired_count]
    replace_triggered_by = [terraform_data.unscaled_services_running]
  }

  depends_on = [
    aws_ecs_cluster_capacity_providers.this,
    aws_elasticache_user_group_association.lastro,
    aws_lb_listener.https,
    aws_rds_cluster_instance.this,
    aws_secretsmanager_secret_version.cache,
    data.aws_ecr_image.running,
  ]
}

resource "aws_appautoscaling_target" "this" {
  for_each = local.scaled_services

  service_namespace  = "ecs"
  scalable_dimension = "ecs:service:DesiredCount"
  resource_id        = "service/${aws_ecs_cluster.this.name}/${aws_ecs_service.this[each.key].name}"
  min_capacity       = var.services_running ? local.tasks[each.key].min_tasks : 0
  max_capacity       = var.services_running ? local.tasks[each.key].max_tasks : 0
  tags               = local.tags
}

# Also removes the workers that the backlog policy added.
resource "aws_appautoscaling_policy" "cpu" {
  for_each = local.scaled_services

  name               = "cpu"
  policy_type        = "TargetTrackingScaling"
  service_namespace  = "ecs"
  scalable_dimension = "ecs:service:DesiredCount"
  resource_id        = aws_appautoscaling_target.this[each.key].resource_id

  target_tracking_scaling_policy_configuration {
    target_value = 60

    predefined_metric_specification {
      predefined_metric_type = "ECSServiceAverageCPUUtilization"
    }
  }
}

# Workers that wait for partners use no CPU, so CPU alone does not show that there are too few.
resource "aws_appautoscaling_policy" "backlog" {
  count = var.features.autoscaling ? 1 : 0

  name               = "backlog"
  policy_type        = "StepScaling"
  service_namespace  = "ecs"
  scalable_dimension = "ecs:service:DesiredCount"
  resource_id        = aws_appautoscaling_target.this["worker"].resource_id

  step_scaling_policy_configuration {
    adjustment_type         = "ChangeInCapacity"
    metric_aggregation_type = local.backlog.statistic
    cooldown                = 120

    # The bounds are relative to the alarm's threshold.
    dynamic "step_adjustment" {
      for_each = local.backlog.steps

      content {
        metric_interval_lower_bound = step_adjustment.value.from - local.backlog.steps[0].from
        metric_interval_upper_bound = try(local.backlog.steps[step_adjustment.key + 1].from - local.backlog.steps[0].from, null)
        scaling_adjustment          = step_adjustment.value.add
      }
    }
  }
}

resource "aws_cloudwatch_metric_alarm" "backlog" {
  count = var.features.autoscaling ? 1 : 0

  alarm_name          = "${var.name}-worker-backlog"
  alarm_description   = "Jobs are waiting for a free worker. Adds workers."
  namespace           = local.deployment.metrics.namespace
  metric_name         = local.backlog.name
  dimensions          = local.backlog.dimensions
  statistic           = local.backlog.statistic
  period              = 60
  evaluation_periods  = 1
  comparison_operator = "GreaterThanOrEqualToThreshold"
  threshold           = local.backlog.steps[0].from
  alarm_actions       = [aws_appautoscaling_policy.backlog[0].arn]
  tags                = local.tags

  # A standby does not export the metric.
  treat_missing_data = "notBreaching"
}
