# shellcheck shell=bash
# Installs OpenTofu, Google's provider, kubectl, pg_dump, MkDocs and the linters from conda-forge, and puts them on the path.
# Source it in the top folder.
tools=$PWD/.ci/tools
[ -x "$tools/bin/pg_dump" ] \
  || micromamba create --yes --quiet --prefix "$tools" --channel conda-forge \
    opentofu 'terraform-provider-google>=7.33,<8' kubernetes-client postgresql=18 \
    shellcheck actionlint 'mkdocs<2' mkdocs-material ruff mypy >/dev/null \
  || return

# OpenTofu then downloads nothing.
provider=$(find "$tools/plugins" -type f -name 'terraform-provider-google*' | head -1)
cat >"$tools/tofurc" <<END
provider_installation {
  dev_overrides {
    "hashicorp/google" = "${provider%/*}"
  }
}
END
export TF_CLI_CONFIG_FILE=$tools/tofurc PATH=$tools/bin:$PATH
