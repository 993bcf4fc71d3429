# `lastro migrate` needs local files and the operator's hooks, so it runs on a machine of the bank's, not in a task.
locals {
  # The paths of the image do not exist there. Lastro has the authorities of RDS built in.
  machine_environment = merge(
    { for name, value in local.environment : name => value if name != "LASTRO_HOME" },
    { DATABASE_URL = replace(local.environment.DATABASE_URL, "/&sslrootcert=[^&]*/", "") },
  )

  machine_secrets = distinct(concat(local.deployment.secrets, tolist(var.secret_settings), tolist(var.command_secret_settings)))

  machine_script = join("\n", concat(
    [for name, value in local.machine_environment : "export ${name}='${replace(value, "'", "'\\''")}'"],
    ["secret_settings=$(aws secretsmanager get-secret-value --secret-id '${local.settings_secret_arn}' --query SecretString --output text) || return"],
    [for name in local.machine_secrets : "export ${name}=\"$(printf %s \"$secret_settings\" | jq -r '.${name} // empty')\""],
    ["unset secret_settings"],
  ))

  machine_policy = jsonencode({
    Version = "2012-10-17"
    Statement = concat(
      [for statement in local.task_statements.command : merge({ Effect = "Allow" }, statement)],
      [{ Sid = "Settings", Effect = "Allow", Action = ["secretsmanager:GetSecretValue"], Resource = [local.settings_secret_arn] }],
    )
  })
}
