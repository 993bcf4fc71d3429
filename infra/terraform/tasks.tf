locals {
  services   = toset(concat(["api", "worker"], [for _ in var.data_workers[*] : "data-worker"]))
  task_names = setunion(local.services, ["command", "upgrade"])
  container  = local.deployment.container

  api_sql_memory = [for step in local.deployment.api_sql_memory : step.value if local.capacity.api.memory >= step.from_mib][0]

  disk_gib = { for name, size in var.disk_gib : name => coalesce(size, local.deployment.tasks[name].disk_gib) }

  application_task = { image_tag = var.image_tag, environment = local.environment, secrets = local.secrets }
  base_tasks = {
    api = merge(local.application_task, local.capacity.api, local.deployment.tasks.api, {
      disk_gib    = local.disk_gib.api
      environment = merge({ SQL_MEMORY = local.api_sql_memory }, local.environment)
    })

    worker = merge(local.application_task, local.capacity.worker, local.deployment.tasks.worker, { disk_gib = local.disk_gib.worker })

    # scripts/lastro-task replaces the command.
    command = merge(local.application_task, local.capacity.worker, {
      command  = ["doctor"]
      disk_gib = local.disk_gib.worker
      secrets  = local.command_secrets
    })

    upgrade = merge(local.deployment.tasks.upgrade, {
      image_tag   = coalesce(var.upgrade_image_tag, var.image_tag)
      cpu         = 512
      memory      = 1024
      environment = merge(var.settings, local.rendered_settings.upgrade_environment)
      secrets     = { PGPASSWORD = "${local.owner_secret_arn}:password::" }
    })
  }

  tasks = merge(local.base_tasks, [
    for size in var.data_workers[*] : {
      worker      = merge(local.base_tasks.worker, { command = ["worker", "--role", "desk"] })
      data-worker = merge(local.base_tasks.worker, size, { command = ["worker", "--role", "data"] })
    }
  ]...)

  log_configuration = {
    for name in local.task_names : name => {
      logDriver = "awslogs"
      options = {
        awslogs-group         = aws_cloudwatch_log_group.task[name].name
        awslogs-region        = local.region
        awslogs-stream-prefix = "task"
      }
    }
  }

  # Fargate shows a container only its own memory limit, not the task's. Lastro sizes jobs and queries by it.
  lastro_containers = {
    for name, task in local.tasks : name => merge(
      {
        name                   = name
        image                  = "${aws_ecr_repository.this.repository_url}:${task.image_tag}"
        command                = task.command
        essential              = true
        memory                 = task.memory - (contains(local.services, name) ? local.container.collector_memory_mib : 0)
        user                   = local.container.user
        readonlyRootFilesystem = true
        stopTimeout            = local.container.stop_timeout_seconds
        environment            = [for key, value in task.environment : { name = key, value = value }]
        secrets                = [for key, from in task.secrets : { name = key, valueFrom = from }]
        mountPoints            = [for volume, path in local.container.volumes : { sourceVolume = volume, containerPath = path, readOnly = false }]
        logConfiguration       = local.log_configuration[name]
      },
      [for service in setintersection([name], local.services) : {
        portMappings = [{ containerPort = task.port, hostPort = task.port, protocol = "tcp" }]
        healthCheck  = { command = task.health_check, startPeriod = local.container.health_start_seconds, interval = 30, timeout = 5, retries = 3 }
      }]...
    )
  }
}

resource "aws_ecs_cluster" "this" {
  name = var.name
  tags = local.tags

  setting {
    name  = "containerInsights"
    value = "enhanced"
  }
}

resource "aws_cloudwatch_log_group" "task" {
  for_each = local.task_names

  name              = "/${var.name}/${each.key}"
  retention_in_days = 365
  kms_key_id        = local.key_arn
  skip_destroy      = var.deletion_protection
  tags              = local.tags
}

resource "aws_ecs_task_definition" "this" {
  for_each = local.task_names

  family                   = "${var.name}-${each.key}"
  requires_compatibilities = ["FARGATE"]
  network_mode             = "awsvpc"
  cpu                      = local.tasks[each.key].cpu
  memory                   = local.tasks[each.key].memory
  execution_role_arn       = module.execution_role[each.key].arn
  task_role_arn            = each.key == "upgrade" ? null : module.task_role[trimprefix(each.key, "data-")].arn
  tags                     = local.tags

  # A failed deployment rolls back to the previous revision, which must still be active.
  skip_destroy = contains(local.services, each.key)

  container_definitions = jsonencode(concat(
    [local.lastro_containers[each.key]],
    [for name, collector in local.collector_containers : collector if name == each.key],
  ))

  runtime_platform {
    cpu_architecture        = "ARM64"
    operating_system_family = "LINUX"
  }

  ephemeral_storage {
    size_in_gib = local.tasks[each.key].disk_gib
  }

  dynamic "volume" {
    for_each = local.container.volumes

    content {
      name = volume.key
    }
  }
}

resource "aws_security_group" "tasks" {
  name        = "${var.name}-tasks"
  description = "Lastro tasks"
  vpc_id      = local.vpc_id
  tags        = local.tags
}

resource "aws_vpc_security_group_egress_rule" "tasks" {
  for_each = toset(var.egress_cidrs)

  description       = "AWS APIs, the issuer, partners, sources and webhook receivers"
  security_group_id = aws_security_group.tasks.id
  cidr_ipv4         = each.key
  ip_protocol       = "-1"
  tags              = local.tags
}
