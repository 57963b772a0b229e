# Alerts for site replication. Add this file to rule_files, next to cairn.rules.yml.
groups:
  - name: sites
    rules:
      - alert: SiteDown
        expr: cairn_federation_site_up == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot reach the site {{ $labels.site }}."
          description: "Changes for that site are queued, and none are lost. Check the site and the network connection to it."

      - alert: SiteBehind
        expr: cairn_federation_behind_seconds > 900
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The site {{ $labels.site }} is more than 15 minutes behind."
          description: "If the local site is lost, so are its unreplicated changes. Run 'cairn admin site status' to see the cause."

      - alert: SitesLackQuorum
        expr: cairn_federation_has_quorum == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot reach a quorum of sites, and is rejecting writes."
          description: "Bring the other sites back online, or remove those that are permanently lost."

      - alert: SiteProblem
        expr: cairn_federation_problems > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reports a problem with site replication."
          description: "Run 'cairn admin site status' for details."
