# Reads a JSON array of T-SQL texts, and prints a line for each one that the grammar of SQL Server 2012 or 2019 refuses.
param($Library)
$ErrorActionPreference = 'Stop'
Add-Type -Path $Library
$texts = [Console]::In.ReadToEnd() | ConvertFrom-Json

foreach ($grammar in 'TSql110Parser', 'TSql150Parser') {
  $parser = New-Object "Microsoft.SqlServer.TransactSql.ScriptDom.$grammar" $true
  foreach ($text in $texts) {
    $problems = $null
    $null = $parser.Parse([IO.StringReader]::new($text), [ref]$problems)
    if ($problems.Count) { "${grammar}: $($problems[0].Message) $($text.Split("`n")[$problems[0].Line - 1])" }
  }
}
