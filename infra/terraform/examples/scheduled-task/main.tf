# The lake alone: EventBridge Scheduler starts one pass of a data worker as a Fargate task.
# See docs/operations/own-scheduler.md.

data "aws_region" "current" {}

data "aws_ecr_repository" "this" {
  name = var.image.repository
}

locals {
  deployment = jsondecode(file("${path.module}/../../generated/deployment.json"))
  container  = local.deployment.container
  region     = data.aws_region.current.region
  tags       = { project = "lastro" }

  environment = merge(
    { AWS_REGION = local.region, OBJECT_STORE = "s3://${var.store_bucket}", MIGRATE_AT_START = "false" },
    { for folder in var.config_folder[*] : "LASTRO_CONFIG" => "s3://${folder.bucket}/${folder.prefix}" },
    var.settings,
  )
}

resource "aws_ecs_cluster" "this" {
  # checkov:skip=CKV_AWS_65:Container Insights would cost more than the task.
  name = var.name
  tags = local.tags
}

resource "aws_cloudwatch_log_group" "this" {
  # checkov:skip=CKV_AWS_158:Lastro masks personal data in its log.
  name              = "/${var.name}/pass"
  retention_in_days = 365
  tags              = local.tags
}

resource "aws_ecs_task_definition" "this" {
  # checkov:skip=CKV_AWS_249:The roles differ. Checkov takes two instances of one module for the same role.
  family                   = var.name
  requires_compatibilities = ["FARGATE"]
  network_mode             = "awsvpc"
  cpu                      = var.size.cpu
  memory                   = var.size.memory
  execution_role_arn       = module.execution_role.arn
  task_role_arn            = module.task_role.arn
  tags                     = local.tags

  container_definitions = jsonencode([{
    name                   = "lastro"
    image                  = "${data.aws_ecr_repository.this.repository_url}:${var.image.tag}"
    command                = ["worker", "--role", "data", "--once", "--check", "--json", "--max-minutes", tostring(var.schedule.max_minutes)]
    essential              = true
    memory                 = var.size.memory
    user                   = local.container.user
    readonlyRootFilesystem = true
    stopTimeout            = local.container.stop_timeout_seconds
    environment            = [for name, value in local.environment : { name = name, value = value }]
    secrets                = [for name in var.secret_settings : { name = name, valueFrom = "${var.secret_arn}:${name}::" }]
    mountPoints            = [for volume, path in local.container.volumes : { sourceVolume = volume, containerPath = path, readOnly = false }]

    logConfiguration = {
      logDriver = "awslogs"
      options   = { awslogs-group = aws_cloudwatch_log_group.this.name, awslogs-region = local.region, awslogs-stream-prefix = "task" }
    }
  }])

  runtime_platform {
    cpu_architecture        = "ARM64"
    operating_system_family = "LINUX"
  }

  ephemeral_storage {
    size_in_gib = var.size.disk_gib
  }

  dynamic "volume" {
    for_each = local.container.volumes

    content {
      name = volume.key
    }
  }
}

# The scheduler reports its metrics by group.
resource "aws_scheduler_schedule_group" "this" {
  name = var.name
  tags = local.tags
}

resource "aws_scheduler_schedule" "this" {
  # checkov:skip=CKV_AWS_297:The schedule has no payload to encrypt.
  name                = var.name
  group_name          = aws_scheduler_schedule_group.this.name
  schedule_expression = var.schedule.expression

  flexible_time_window {
    mode = "OFF"
  }

  target {
    arn      = aws_ecs_cluster.this.arn
    role_arn = module.scheduler_role.arn

    ecs_parameters {
      task_definition_arn = aws_ecs_task_definition.this.arn
      launch_type         = "FARGATE"

      network_configuration {
        subnets          = var.network.subnet_ids
        security_groups  = var.network.security_group_ids
        assign_public_ip = false
      }
    }

    retry_policy {
      maximum_event_age_in_seconds = 900
      maximum_retry_attempts       = 5
    }
  }
}
