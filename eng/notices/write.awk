# Writes the notices and the SBOM for eng/packaging/notices.sh. The input has the format of components.txt, and standard input
# lists the files of the package. field[N, KEY] holds the values of component N, separated by line breaks.

function refuse(problem) {
  print "notices.sh: " problem > "/dev/stderr"
  failed = 1
}

function values(component, key, result) {
  return split(field[component, key], result, "\n")
}

function title(component) {
  return field[component, "Name"] (field[component, "Version"] == "" ? "" : " " field[component, "Version"])
}

# Returns the first component of this name, or 0.
function find(name,    component) {
  for (component = 1; component <= count; component++) {
    if (field[component, "Name"] == name) return component
  }
  return 0
}

# Decides whether the package contains a component. A container precedes the components in it.
function select(component,    container, files, total, i) {
  if (field[component, "In"] != "") {
    container = field[component, "In"]
    sub(/ [^ ]*$/, "", container)
    container = parent[component] = find(container)
    if (!listed[container]) return 0
    if (title(container) != field[component, "In"]) {
      refuse("eng/notices/components.txt describes " title(component) " in " field[component, "In"] ", but the package has " \
        title(container) "; check what the new version contains, and update the file")
    }
    if (field[component, "File"] == "") return 1
  }
  for (i = values(component, "File", files); i > 0; i--) {
    if (files[i] in present) {
      claimed[files[i]] = 1
      total++
    }
  }
  return total > 0
}

function read(path,    line, text, status) {
  if (path !~ /^(\/|[A-Za-z]:)/) path = "eng/notices/" path
  while ((status = (getline line < path)) > 0) {
    sub(/^\357\273\277/, "", line)
    sub(/[ \t\r]+$/, "", line)
    text = text line "\n"
  }
  close(path)
  if (status < 0) refuse(path " is missing; add the license text under this name")
  return text
}

# Equal texts share a number, so that each is printed once.
function cite(component, text) {
  if (!(text in number)) {
    number[text] = ++texts
    body[texts] = text
  }
  cited[component] = cited[component] (cited[component] == "" ? "" : ", ") "[" number[text] "]"
}

function collect(component,    paths, total, i) {
  if (field[component, "License"] == "") {
    refuse(title(component) " names no license; add one to eng/notices/components.txt")
  }
  if (field[component, "Copyright"] field[component, "Authors"] == "") {
    refuse(title(component) " names neither a copyright nor authors; add them to eng/notices/components.txt")
  }
  if (component in inline) {
    cite(component, inline[component])
  } else if (field[component, "Text"] == "") {
    total = split(field[component, "License"], paths, / (AND|OR) /)
    for (i = 1; i <= total; i++) cite(component, read("licenses/" paths[i] ".txt"))
  }
  total = split(field[component, "Text"] "\n" field[component, "Notice"], paths, "\n")
  for (i = 1; i <= total; i++) {
    if (paths[i] != "") cite(component, read(paths[i]))
  }
}

function show(component, key,    lines, total, i) {
  total = values(component, key, lines)
  for (i = 1; i <= total; i++) printf "  %-11s%s\n", key ":", lines[i] > notices
}

function write_notices(    component, i) {
  print "Third-party notices for " product " " version " (" platform ")\n" > notices
  print "Cairn is licensed under the Apache License 2.0. This file lists the third-party components that this package" > notices
  print "contains, followed by their license texts. Where a text names no copyright holder, the component's entry does." > notices
  if (platform == "nuget") print "Packages that NuGet installs as dependencies of this one carry their own notices." > notices
  if (renamed) print "The files Cairn.Bundled.*.dll are modified copies: their assembly names were changed." > notices
  if (texts == 0) print "\nThis package contains no third-party components." > notices
  for (component = 1; component <= count; component++) {
    if (!listed[component]) continue
    print "\n" title(component) (parent[component] ? ", in " title(parent[component]) : "") > notices
    show(component, "License")
    show(component, "Copyright")
    show(component, "Authors")
    show(component, "Source")
    show(component, "Note")
    print "  Texts:     " cited[component] > notices
  }
  for (i = 1; i <= texts; i++) {
    printf "\n======================================== Text [%d] ========================================\n\n", i > notices
    printf "%s", body[i] > notices
  }
}

function quote(text,    result, i, character) {
  for (i = 1; i <= length(text); i++) {
    character = substr(text, i, 1)
    if (character == "\n") character = "\\n"
    else if (character == "\t") character = "\\t"
    else if (character == "\\" || character == "\"") character = "\\" character
    result = result character
  }
  return "\"" result "\""
}

function member(key, value) {
  return value == "" ? "" : ", \"" key "\": " quote(value)
}

function reference(component) {
  if (component == 0) return product " " version
  return (parent[component] ? title(parent[component]) "/" : "") title(component)
}

function describe(component,    name, text) {
  name = field[component, "Name"]
  text = "{\"type\": \"library\"" member("bom-ref", reference(component)) member("name", name)
  text = text member("version", field[component, "Version"]) member("purl", field[component, "Purl"])
  # Scanners recognize native libraries by their CPE.
  if (name == "OpenSSL") text = text member("cpe", "cpe:2.3:a:openssl:openssl:" field[component, "Version"] ":*:*:*:*:*:*:*")
  text = text member("copyright", field[component, "Copyright"])
  return text ", \"licenses\": [{\"expression\": " quote(field[component, "License"]) "}]}"
}

# Returns the dependency entry that says which components a container has, or "" if it has none. Container 0 is the package.
function contents(container,    component, text) {
  for (component = 1; component <= count; component++) {
    if (listed[component] && parent[component] + 0 == container) text = text (text == "" ? "" : ", ") quote(reference(component))
  }
  if (text == "" && container != 0) return ""
  return "{\"ref\": " quote(reference(container)) ", \"dependsOn\": [" text "]}"
}

function write_sbom(    root, component, separator, entry) {
  root = "{\"type\": \"" (product == "cairn" ? "application" : "library") "\"" member("bom-ref", reference(0))
  root = root member("name", product) member("version", version) ", \"licenses\": [{\"expression\": \"Apache-2.0\"}]"
  if (url != "") root = root ", \"externalReferences\": [{\"type\": \"website\"" member("url", url) "}]"
  root = root ", \"properties\": [{\"name\": \"cairn:platform\"" member("value", platform) "}]}"
  print "{\n  \"bomFormat\": \"CycloneDX\",\n  \"specVersion\": \"1.6\",\n  \"version\": 1," > sbom
  printf "  \"metadata\": {\"component\": %s%s},\n  \"components\": [", root, member("timestamp", time) > sbom
  for (component = 1; component <= count; component++) {
    if (!listed[component]) continue
    printf "%s\n    %s", separator, describe(component) > sbom
    separator = ","
  }
  printf "\n  ],\n  \"dependencies\": [\n    %s", contents(0) > sbom
  for (component = 1; component <= count; component++) {
    entry = contents(component)
    if (entry != "") printf ",\n    %s", entry > sbom
  }
  print "\n  ]\n}" > sbom
}

/^(#|$)/ { next }
/^\|/ {
  inline[current] = inline[current] substr($0, 3) "\n"
  next
}
{
  key = substr($0, 1, index($0, ":") - 1)
  value = substr($0, length(key) + 3)
  if (key == "Name") current = ++count
  # Additions to an absent package go to component 0, which is never listed.
  if (key == "For") current = find(value)
  else field[current, key] = field[current, key] (field[current, key] == "" ? "" : "\n") value
}

END {
  while ((getline file < "/dev/stdin") > 0) {
    sub(/.*[\/\\]/, "", file)
    sub(/\r$/, "", file)
    renamed += sub(/^Cairn\.Bundled\./, "", file)
    present[file] = 1
  }
  for (component = 1; component <= count; component++) {
    listed[component] = select(component)
    if (listed[component]) collect(component)
  }
  for (file in present) {
    if (file ~ /\.(dll|dylib|so)(\.[0-9]+)*$/ && tolower(file) !~ /^cairn\./ && !(file in claimed)) {
      refuse(file " belongs to no known component; describe it in eng/notices/components.txt")
    }
  }
  if (failed) exit 1
  write_notices()
  write_sbom()
}
