# Alerts for stores that are sites of one another. Name this file under rule_files, beside cairn.rules.yml.
groups:
  - name: sites
    rules:
      - alert: SiteDown
        expr: cairn_federation_site_up == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not hear from the site {{ $labels.site }}."
          description: "Its changes wait, and none is lost. Look at that site, and at the way to it."

      - alert: SiteBehind
        expr: cairn_federation_behind_seconds > 900
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The site {{ $labels.site }} is more than 15 minutes behind."
          description: "What it lacks is lost if this site is. 'cairn admin site status' says why."

      - alert: SitesLackQuorum
        expr: cairn_federation_has_quorum == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} reaches too few sites, and refuses writes."
          description: "Bring the other sites back, or remove those that are lost."

      - alert: SiteProblem
        expr: cairn_federation_problems > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Something stands in the way of replication at {{ $labels.instance }}."
          description: "'cairn admin site status' names it."
