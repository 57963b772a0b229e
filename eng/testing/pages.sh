# shellcheck shell=bash
# Sourced by journal.sh: finds the pages that each part can read. A page is a Markdown file in docs or in the root.
#
# The readers are derived from the tests' sources, so there is no list to maintain. A file reads the pages whose paths end with
# a name that it spells outside a comment. A computed name, such as $"docs/{page}.md", thus stands for every page. A file that
# names the type of a reader is a reader too.

page_paths=(':(glob)*.md' ':(glob)docs/**/*.md')

search() { git grep --untracked --no-line-number --no-column --no-color -I -E "$@"; }

# Prints "FILE ENDING" for each name of a page. A name before a period or a comma is part of a message.
list_page_names() {
  search '[.]md|Root.*"docs' -- tests src/Cairn.Console/app ':!tests/Cairn.UnitTests' ':!*.md' | awk '
    { file = $0; sub(/:.*/, "", file); line = substr($0, length(file) + 2) " " }
    line ~ /^[ \t]*(\/\/|#)/ { next }
    line ~ /Root.*"docs/ && line !~ /[.]md/ { print file, ".md" }
    {
      for (; match(line, /[A-Za-z0-9_\/-]*[.]md[^A-Za-z0-9_.,]/); line = substr(line, RSTART + RLENGTH)) {
        print file, substr(line, RSTART, RLENGTH - 1)
      }
    }' | sort -u
}

# Prints the parts that run the test class in a file: list_parts_of FILE
list_parts_of() {
  local project class suite part runner rest patterns pattern
  IFS=/ read -r _ project class <<<"$1"
  class=${class%%.*}
  suite=$(sed -n 's/.*Trait("suite", "\([a-z]*\)").*/\1/p' "$1" | head -n 1)
  [ "$project" != Cairn.FunctionalTests ] || list_parts | awk '$2 == "memory-drives" { print $1 }'
  while read -r part runner _ rest; do
    [[ $part == "${suite:-gate}"/* && $runner == "$project" ]] || continue
    [ -n "$rest" ] || echo "$part"
    read -ra patterns <<<"$rest"
    for pattern in "${patterns[@]}"; do
      # shellcheck disable=SC2053 # The pattern is a glob.
      if [[ ${class//\//.} == $pattern ]]; then
        echo "$part"
        return
      fi
    done
  done < <(list_parts)
}

# Prints the parts that can run the code in a file: list_parts_using FILE
list_parts_using() {
  local queue=("$1") index file name project users user covered=''
  if [[ $1 == src/* ]]; then
    list_parts | awk '$2 == "console" { print $1 }'
    return
  fi
  for ((index = 0; index < ${#queue[@]}; index++)); do
    file=${queue[index]}
    name=${file##*/}
    IFS=/ read -r _ project _ <<<"$file"
    if [[ $project != *Tests ]] || grep -qsF "/$name\"" tests/*/*.csproj; then
      # Other projects reference this one, or compile this file.
      project='*'
    fi
    [[ $covered != *" $project "* ]] || continue
    mapfile -t users < <(search -l -e "\\b${name%%.*}\\b" --and --not -e '^ *//' -- "tests/$project/*" ":!$file" ':!*.csproj')
    if grep -qE '\[(Fact|Theory|Trait)\b' "$file"; then
      list_parts_of "$file"
    elif [ ${#users[@]} -eq 0 ] || grep -qE '\(this |extension[(<]' "$file"; then
      # Reflection and extension methods reach a type without its name, so any test of the project can be the user.
      list_parts | awk -v project="$project" '
        { sub(/^memory-drives$/, "Cairn.FunctionalTests", $2) }
        project == "*" || $2 == project { print $1 }'
      covered+=" $project "
      continue
    fi
    for user in "${users[@]}"; do
      [[ " ${queue[*]} " == *" $user "* ]] || queue+=("$user")
    done
  done
}

# Prints "PART ENDING" for each part that can read the pages whose paths have that ending.
list_page_readers() {
  local file ending
  # Unit tests check the whole manual, the packages contain it, and the bare machine runs the gate.
  list_parts | awk '$2 == "Cairn.UnitTests" || $1 ~ /^release\// { print $1, ".md" } END { print "eng/bare-machine .md" }'
  list_page_names | while read -r file ending; do
    list_parts_using "$file" </dev/null | sed "s|\$| $ending|"
  done | sort -u
}

# Prints the pages that a part can read, each followed by a NUL: list_pages_of PART
list_pages_of() {
  local page reader ending endings=()
  while read -r reader ending; do
    [ "$reader" != "$1" ] || endings+=("$ending")
  done <<<"${page_readers:?}"
  [ ${#endings[@]} -gt 0 ] || return 0
  list_files "${page_paths[@]}" | while read -r -d '' page; do
    for ending in "${endings[@]}"; do
      if [[ /$page == *"$ending" ]]; then
        printf '%s\0' "$page"
        break
      fi
    done
  done
}
