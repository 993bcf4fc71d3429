locals {
  creates_orders_table = var.existing_orders_table == null && !local.is_standby

  orders_table_name = (
    var.existing_orders_table != null ? var.existing_orders_table.name :
    local.is_standby ? var.primary.orders_table_name : aws_dynamodb_table.orders[0].name
  )
  orders_table_arn = "arn:${local.partition}:dynamodb:${local.region}:${local.account}:table/${local.orders_table_name}"
}

# The orders of the service behind the desk, which the archive moves to the lake. With two regions it is a global table.
resource "aws_dynamodb_table" "orders" {
  count = local.creates_orders_table ? 1 : 0

  name                        = "ordens"
  billing_mode                = "PAY_PER_REQUEST"
  hash_key                    = "ordem_id"
  deletion_protection_enabled = var.deletion_protection
  stream_enabled              = local.is_primary
  stream_view_type            = local.is_primary ? "NEW_AND_OLD_IMAGES" : null
  tags                        = local.tags

  dynamic "attribute" {
    for_each = ["ordem_id", "area_id", "data_criacao"]

    content {
      name = attribute.value
      type = "S"
    }
  }

  global_secondary_index {
    name            = "por_area_data"
    projection_type = "ALL"

    key_schema {
      attribute_name = "area_id"
      key_type       = "HASH"
    }

    key_schema {
      attribute_name = "data_criacao"
      key_type       = "RANGE"
    }
  }

  point_in_time_recovery {
    enabled = true
  }

  server_side_encryption {
    enabled     = true
    kms_key_arn = local.key_arn
  }

  dynamic "replica" {
    for_each = var.peer[*]

    content {
      region_name                 = var.multi_region.peer_region
      kms_key_arn                 = replica.value.key_arn
      point_in_time_recovery      = true
      deletion_protection_enabled = var.deletion_protection
      propagate_tags              = true
    }
  }
}
