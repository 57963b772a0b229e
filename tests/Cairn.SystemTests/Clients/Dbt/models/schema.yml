version: 2
models:
  - name: totals
    description: Each customer's sum
    columns:
      - {name: customer, description: The name on the order, data_tests: [unique]}
  - name: report
    description: A view over a rebuilt table
    columns:
      - {name: scaled, description: It differs in each run, data_tests: [not_null]}
