output "run_now" {
  description = "The command that starts a pass outside the schedule."
  value = join(" ", [
    "aws ecs run-task --region ${local.region} --cluster ${aws_ecs_cluster.this.name} --task-definition ${aws_ecs_task_definition.this.family} --launch-type FARGATE",
    "--network-configuration 'awsvpcConfiguration={subnets=[${join(",", var.network.subnet_ids)}],securityGroups=[${join(",", var.network.security_group_ids)}]}'",
  ])
}

output "task_role_arn" {
  description = "The task's role, for further permissions and for the policies of buckets and keys."
  value       = module.task_role.arn
}
