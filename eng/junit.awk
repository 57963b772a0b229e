# Reads the JUnit reports of xUnit and Vitest, and prints a line for each test: outcome, seconds and name, separated by tabs.
BEGIN { RS = "<"; OFS = "\t" }

function attribute(key) {
  if (!match($0, " " key "=\"[^\"]*\"")) return ""
  return substr($0, RSTART + length(key) + 3, RLENGTH - length(key) - 4)
}

function flush() {
  if (outcome != "") print outcome, sprintf("%.3f", seconds), name
  outcome = ""
}

/^testcase / {
  flush()
  outcome = "passed"
  seconds = attribute("time")
  name = attribute("name")
  gsub(/&quot;/, "\"", name)
  gsub(/&gt;/, ">", name)
  gsub(/[\t\n]/, " ", name)
}
/^(failure|error)[ \/>]/ && outcome != "" { outcome = "failed" }
/^skipped[ \/>]/ && outcome == "passed" { outcome = "skipped" }
/^\/testcase>/ { flush() }
END { flush() }
