# Existing resources are passed as objects, so that Terraform knows at plan time whether to create one, even if the
# resource's ID is not known yet.

# Application

variable "image_tag" {
  description = "Tag of the Lastro image in this region's repository."
  type        = string
}

variable "upgrade_image_tag" {
  description = "Tag of the image that upgrades the database schema. The services must be stopped while it runs. Default: `image_tag`."
  type        = string
  default     = null
}

variable "collector_image" {
  description = "A mirror of the AWS Distro for OpenTelemetry collector, if the tasks cannot reach `public.ecr.aws`. If it is in ECR, its repository policy must let the execution roles pull."
  type        = string
  default     = null
}

variable "services_running" {
  description = "Whether the API and the workers run. Set it to false until the image, the secrets and the schema exist, and during a restore."
  type        = bool
  default     = true
}

variable "public_url" {
  description = "URL at which clients reach the API, such as `https://desk.bank.example`."
  type        = string

  validation {
    condition     = can(regex("^https://[a-z0-9.-]+$", var.public_url))
    error_message = "Expected https://HOST, without a port, a path or a trailing slash."
  }
}

variable "certificate_arn" {
  description = "ACM certificate in this region for the host of `public_url`."
  type        = string
}

variable "caller_cidrs" {
  description = "IPv4 networks that may reach the internal load balancer."
  type        = list(string)

  validation {
    condition     = length(var.caller_cidrs) > 0 && alltrue([for cidr in var.caller_cidrs : can(cidrnetmask(cidr)) && !endswith(cidr, "/0")])
    error_message = "Expected one or more IPv4 networks such as 10.0.0.0/8. 0.0.0.0/0 is not allowed."
  }
}

variable "oidc_issuer" {
  description = "Issuer of bearer tokens (`OIDC_ISSUER`)."
  type        = string
}

variable "oidc_identity" {
  description = "YAML text that maps roles and groups to scopes and areas (`OIDC_IDENTITY_FILE`). Without it or `oidc_filters_scopes`, a portal sign-in grants nothing."
  type        = string
  default     = null
}

variable "oidc_filters_scopes" {
  description = "Whether the issuer gives each person only the scopes that they may have (`OIDC_FILTERS_SCOPES`)."
  type        = bool
  default     = false
}

variable "partners_url" {
  description = "Base URL of the partner systems (`PARTNERS_URL`). If null, Lastro uses stored mandates or `LASTRO_CONNECTIONS`."
  type        = string
  default     = null
}

variable "config_folder" {
  description = "The configuration folder in a bucket of yours in this region (`LASTRO_CONFIG`), with the bucket's KMS key if it has one. Tasks may only read it. Give each version its own prefix: changing it replaces the tasks."
  type        = object({ bucket = string, prefix = string, key_arn = optional(string) })
  default     = null

  validation {
    condition     = alltrue([for folder in var.config_folder[*] : can(regex("^[a-z0-9.-]+$", folder.bucket)) && can(regex("^[\\w.-]+(/[\\w.-]+)*$", folder.prefix))])
    error_message = "Expected a bucket's name, and a prefix such as lastro/v7 without a slash at either end."
  }
}

variable "settings" {
  description = "Further Lastro settings that are not secret. The roles may read the Kinesis streams that `LASTRO_STREAMS` names."
  type        = map(string)
  default     = {}

  validation {
    condition     = length(setintersection(keys(var.settings), local.managed_settings)) == 0
    error_message = "The module sets ${join(", ", setintersection(keys(var.settings), local.managed_settings))} itself. Use the corresponding variable instead."
  }
}

variable "secret_settings" {
  description = "Further keys of the settings secret to pass to the API, the workers and commands, such as `PARTNERS_TOKEN`. A task does not start if one is missing."
  type        = list(string)
  default     = []

  validation {
    condition     = length(setintersection(var.secret_settings, concat(local.managed_settings, keys(var.settings)))) == 0
    error_message = "Already set by the module or in `settings`: ${join(", ", setintersection(var.secret_settings, concat(local.managed_settings, keys(var.settings))))}."
  }
}

variable "command_secret_settings" {
  description = "Keys of the settings secret that only commands receive, such as `MIGRATE_SOURCE`."
  type        = list(string)
  default     = []
}

# Names and size

variable "name" {
  description = "Prefix of resource names, and the name of the ECS cluster."
  type        = string
  default     = "lastro"

  validation {
    condition     = can(regex("^[a-z](-?[a-z0-9])+$", var.name)) && length(var.name) <= 20
    error_message = "Expected 2 to 20 lower-case letters, digits and single hyphens, starting with a letter."
  }
}

variable "tags" {
  description = "Tags for all resources."
  type        = map(string)
  default     = {}
}

variable "size" {
  description = "Capacity preset: `small`, `medium` or `large`."
  type        = string
  default     = "medium"

  validation {
    condition     = contains(["small", "medium", "large"], var.size)
    error_message = "Expected small, medium or large."
  }
}

variable "data_workers" {
  description = "Moves the lake's jobs from the workers to a service of their own, with the same IAM role. `spot` runs it on Fargate Spot."
  type = object({
    min_tasks = optional(number, 1)
    max_tasks = optional(number, 2)
    cpu       = optional(number, 2048)
    memory    = optional(number, 8192)
    spot      = optional(bool, false)
  })
  default = null

  validation {
    condition     = try(var.data_workers.min_tasks >= 1 && var.data_workers.max_tasks >= var.data_workers.min_tasks, true)
    error_message = "Expected 1 <= min_tasks <= max_tasks."
  }
}

variable "capacity" {
  description = "Overrides parts of the preset. `cpu` is in Fargate units (1024 per vCPU), `memory` in MiB. Commands get the size of a worker."
  type = object({
    api             = optional(object({ min_tasks = number, max_tasks = number, cpu = number, memory = number }))
    worker          = optional(object({ min_tasks = number, max_tasks = number, cpu = number, memory = number }))
    database        = optional(object({ min_acu = number, max_acu = number }))
    nat_gateways    = optional(number)
    cache_node_type = optional(string)
  })
  default = {}

  validation {
    condition     = alltrue([for service in [var.capacity.api, var.capacity.worker] : try(service.min_tasks >= 1 && service.max_tasks >= service.min_tasks, true)])
    error_message = "Expected 1 <= min_tasks <= max_tasks. To stop the services, set services_running to false."
  }

  validation {
    condition     = coalesce(var.capacity.nat_gateways, 1) >= 1
    error_message = "Expected at least one NAT gateway. For a network without any, use existing_network."
  }
}

variable "disk_gib" {
  description = "Disk of each task in GiB, for `LAKE_CACHE` and the spill: by default 100 for `api` and 200 for `worker`. Commands get the disk of a worker."
  type        = object({ api = optional(number), worker = optional(number) })
  default     = {}

  validation {
    condition     = alltrue([for size in values(var.disk_gib) : contains(range(21, 201), coalesce(size, 21))])
    error_message = "Expected whole numbers from 21 to 200, which are Fargate's limits."
  }
}

# Network

variable "network" {
  description = "The VPC to create: a /16 that overlaps neither the bank's networks nor the other region's, and two or three availability zones."
  type        = object({ cidr = string, zones = list(string) })
  default     = null

  validation {
    condition     = (var.network == null) != (var.existing_network == null)
    error_message = "Set either network or existing_network."
  }

  validation {
    condition     = var.network == null || can(cidrnetmask(var.network.cidr)) && try(endswith(var.network.cidr, "/16") && contains([2, 3], length(distinct(var.network.zones))), false)
    error_message = "Expected a /16 network and two or three availability zones."
  }
}

variable "existing_network" {
  description = "An existing VPC. The service subnets must reach the AWS APIs, the issuer and the partners. The load balancer uses them too, unless it has its own."
  type = object({
    vpc_id                   = string
    service_subnet_ids       = list(string)
    database_subnet_ids      = list(string)
    load_balancer_subnet_ids = optional(list(string))
  })
  default = null

  validation {
    condition     = try(length(var.existing_network.service_subnet_ids) >= 2 && length(var.existing_network.database_subnet_ids) >= 2, true)
    error_message = "Expected service and database subnets in at least two availability zones."
  }
}

variable "egress_cidrs" {
  description = "IPv4 networks to which the tasks may connect, besides the database and the cache."
  type        = list(string)
  default     = ["0.0.0.0/0"]
}

variable "dns" {
  description = "Route 53 zone in which to create the record for `public_url`. Required with two regions."
  type        = object({ zone_id = string })
  default     = null
}

# Data

variable "existing_key" {
  description = "An existing symmetric KMS key for all data. Its policy must allow IAM policies of this account and CloudWatch Logs."
  type        = object({ arn = string })
  default     = null

  validation {
    condition     = var.existing_key == null || can(regex("^arn:[a-z-]+:kms:[a-z0-9-]+:\\d{12}:key/", var.existing_key.arn))
    error_message = "Expected the ARN of a key. IAM policies cannot name a key by its alias or ID."
  }
}

variable "existing_orders_table" {
  description = "An existing DynamoDB table of orders in this account and region, and its customer managed key if it has one."
  type        = object({ name = string, key_arn = optional(string) })
  default     = null
}

variable "source_buckets" {
  description = "Buckets that consolidations and pipelines read: existing ones with their customer managed keys, and whether to create one."
  type = object({
    names    = optional(list(string), [])
    key_arns = optional(list(string), [])
    create   = optional(bool, false)
  })
  default = {}

  validation {
    condition     = alltrue([for name in var.source_buckets.names : can(regex("^[a-z0-9][a-z0-9.-]+$", name))])
    error_message = "Expected bucket names, without s3://, an ARN prefix, a path or wildcards."
  }
}

variable "source_database_users" {
  description = "Users of other RDS databases that workers and commands sign in as with `passwordfrom=aws-iam`. `resource_id` is the cluster's or instance's resource ID, in this account and region."
  type        = list(object({ resource_id = string, user = string }))
  default     = []

  validation {
    condition     = alltrue([for each in var.source_database_users : can(regex("^(cluster|db|prx)-[A-Za-z0-9]+/[^*?/]+$", "${each.resource_id}/${each.user}"))])
    error_message = "Expected a resource ID such as cluster-ABCDEFGHIJKL01234, not the database's name, and one user without wildcards."
  }
}

variable "database_alarms" {
  description = "Add CloudWatch alarms on Aurora's CPU, memory, storage and latency, and on DynamoDB's throttling."
  type        = bool
  default     = false
}

variable "manage_database_logs" {
  description = "Whether the module creates each Aurora cluster's log group, with the data key and a retention of one year. If Aurora has already created the group, import it first."
  type        = bool
  default     = true
}

variable "msk_clusters" {
  description = "MSK clusters that Kafka connections reach with `aws-iam`: the topics that streams read, and those that Lastro publishes to. A topic name may end with `*`."
  type = list(object({
    arn          = string
    read_topics  = optional(list(string), [])
    write_topics = optional(list(string), [])
  }))
  default = []

  validation {
    condition     = alltrue([for cluster in var.msk_clusters : can(regex("^arn:[\\w-]+:kafka:[\\w-]+:\\d+:cluster/[\\w-]+/[\\w-]+$", cluster.arn))])
    error_message = "Expected cluster ARNs such as arn:aws:kafka:sa-east-1:111122223333:cluster/NAME/UUID."
  }
}

variable "store_transitions" {
  description = "Prefixes of the store to move to a colder storage class, such as the archive's data folder that `lastro archive lifecycle` prints."
  type        = list(object({ prefix = string, days = number, storage_class = optional(string, "GLACIER_IR") }))
  default     = []

  validation {
    condition     = alltrue([for rule in var.store_transitions : contains(["GLACIER_IR", "STANDARD_IA"], rule.storage_class)])
    error_message = "Expected GLACIER_IR or STANDARD_IA: Iceberg readers do not wait for a restore."
  }
}

variable "seal_retention_days" {
  description = "How long Object Lock keeps the copies of audit seals. Nobody can shorten it or delete the bucket before then, so use 1 for a trial."
  type        = number
  default     = 3653
}

variable "database" {
  description = "The Aurora clusters. `create` keeps the original cluster. Each entry of `restores` creates a cluster of that name from a `snapshot`, or from the cluster `source` at `time` (default: the latest). `active` names the cluster that Lastro uses."
  type = object({
    create         = optional(bool, true)
    engine_version = optional(string, "18.6")
    restores       = optional(map(object({ source = optional(string), time = optional(string), snapshot = optional(string) })), {})
    active         = optional(string)
  })
  default = {}

  validation {
    condition     = var.existing_database != null || contains(concat(var.database.create ? [var.name] : [], keys(var.database.restores)), coalesce(var.database.active, var.name))
    error_message = "`active` must name the original cluster or a key of `restores`. For any other cluster, use existing_database."
  }

  validation {
    condition     = var.existing_database == null || var.database.active == null
    error_message = "Set either `active` or existing_database."
  }

  validation {
    condition = alltrue([
      for name, restore in var.database.restores :
      name != var.name && (restore.source == null) != (restore.snapshot == null) && (restore.time == null || restore.source != null)
    ])
    error_message = "A restore needs a name of its own, and either `source` (with an optional `time`) or `snapshot`."
  }
}

variable "existing_database" {
  description = "An Aurora PostgreSQL cluster that is managed elsewhere, with IAM authentication and a database and owner named `lastro`. The secret holds the owner's `password`. The module adds an ingress rule to the security group."
  type = object({
    cluster_identifier   = string
    security_group_id    = string
    owner_secret_arn     = string
    owner_secret_key_arn = optional(string)
  })
  default = null
}

variable "password_version" {
  description = "Increase it to generate new passwords for the database owner and the cache."
  type        = number
  default     = 1
}

variable "deletion_protection" {
  description = "Protects the database, the table, the load balancer, and buckets and repositories that are not empty. If false, `destroy` deletes their data."
  type        = bool
  default     = true
}

# Optional parts

variable "features" {
  description = "Parts to leave out, if the bank provides them or an emulator lacks them."
  type = object({
    athena            = optional(bool, true)
    autoscaling       = optional(bool, true)
    cache             = optional(bool, true)
    firewall          = optional(bool, true)
    flow_logs         = optional(bool, true)
    password_rotation = optional(bool, true)
    prometheus        = optional(bool, true)
    vpc_endpoints     = optional(bool, true)
  })
  default = {}
}

variable "account_services" {
  description = "Account-wide services, for an account that has none. The two image options replace the registry's whole configuration."
  type = object({
    image_replication = optional(bool, false)
    image_scanning    = optional(bool, false)
    threat_detection  = optional(bool, false)
    trail             = optional(bool, false)
  })
  default = {}
}

variable "permissions_boundary_arn" {
  description = "Permissions boundary for the IAM roles."
  type        = string
  default     = null
}

variable "alert_emails" {
  description = "Addresses that receive alarms, security findings and budget alerts. Each must confirm its subscription."
  type        = set(string)
  default     = []
}

variable "existing_alerts_topic" {
  description = "An existing SNS topic for those alerts. It must accept CloudWatch, EventBridge, Budgets and managed Prometheus."
  type        = object({ arn = string })
  default     = null
}

variable "monthly_budget_usd" {
  description = "Monthly budget of the whole account, in US dollars. Alerts at 80% spent, and if the forecast exceeds it."
  type        = number
  default     = null
}

variable "area_event_buses" {
  description = "ARN of the event bus that receives each area's results, by area ID. If not empty, a pipe consumes the whole results queue."
  type        = map(string)
  default     = {}
}

variable "lake_sharing" {
  description = "Shares tables through Lake Formation. `filters_json` is the output of `lastro policies lake-formation`, and `readers` has a role ARN by area ID. Each reads its area's rows, and all rows of `common_tables`. `administrators` replaces the account's data lake settings and must include the role that runs Terraform; leave it empty if that role is an administrator already."
  type = object({
    filters_json   = string
    readers        = map(string)
    common_tables  = optional(set(string), [])
    administrators = list(string)
  })
  default = null

  validation {
    condition     = var.lake_sharing == null || can([for filter in jsondecode(var.lake_sharing.filters_json) : filter.TableData.Name])
    error_message = "filters_json must be the output of `lastro policies lake-formation`."
  }

  validation {
    condition = try(alltrue([
      for filter in jsondecode(var.lake_sharing.filters_json)[*].TableData :
      filter.Name == "lastro-all" || !contains(var.lake_sharing.common_tables, "${filter.DatabaseName}.${filter.TableName}")
    ]), true)
    error_message = "A table that has filters by area cannot be in common_tables: every reader would see the other areas' rows."
  }
}

variable "sql_server" {
  description = "A SQL Server that AWS DMS copies to the store, for `lastro migrate adopt`. The secret holds `host`, `port`, `username` and `password`. `max_lob_kb` is `maxLobKb` of `lastro migrate assess --json`. Set `create_account_roles` if the account has never used DMS."
  type = object({
    secret_arn           = string
    secret_key_arn       = optional(string)
    database             = string
    schema               = optional(string, "dbo")
    max_lob_kb           = optional(number, 32)
    create_account_roles = optional(bool, false)
  })
  default = null
}

# Two regions. These are three variables because each region depends on parts of the other.

variable "multi_region" {
  description = "Makes this instance the `primary` or the `standby` of two regions. The roles stay the same after a failover."
  type        = object({ role = string, peer_region = string, lease_region = string })
  default     = null

  validation {
    condition     = try(contains(["primary", "standby"], var.multi_region.role), true)
    error_message = "Expected the role primary or standby."
  }

  validation {
    condition     = try(length(distinct([local.region, var.multi_region.peer_region, var.multi_region.lease_region])) == 3, true)
    error_message = "This region, peer_region and lease_region must all differ: the lease has to outlive either region."
  }

  validation {
    condition     = var.multi_region == null || var.dns != null
    error_message = "Two regions need `dns`, so that clients follow a failover."
  }
}

variable "peer" {
  description = "The `peer` output of the other region's instance."
  type        = object({ store_bucket = string, key_arn = string })
  default     = null

  validation {
    condition     = (var.peer == null) == (var.multi_region == null)
    error_message = "Set peer and multi_region together."
  }
}

variable "primary" {
  description = "In the standby: the `primary` output of the primary's instance."
  type = object({
    global_cluster_identifier = string
    engine_version            = string
    lease_bucket              = string
    orders_table_name         = string
    owner_secret_arn          = string
    settings_secret_arn       = string
  })
  default = null

  validation {
    condition     = (var.primary != null) == local.is_standby
    error_message = "Set primary in the standby, and only there."
  }
}
