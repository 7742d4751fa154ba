# Written by a model that knew Camel's documentation, but not Twinbox's manual. Do not adapt a case to Twinbox.
# If a safeguard stops a case, `refused` is a part of the advice, and `advised` replaces text as the advice says.

- name: Stores a meter reading with named parameters from the payload
  files:
    business-tables.sql: |
      CREATE TABLE meter_reading (meter_id text, read_on date, kwh numeric(12,3) NOT NULL, PRIMARY KEY (meter_id, read_on));
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json: {}
              - to: "sql:INSERT INTO meter_reading (meter_id, read_on, kwh) VALUES (:#meter_id, CAST(:#read_on AS date), :#kwh)"
  test:
    events:
      - payload: {meter_id: m1, read_on: "2026-03-01", kwh: 1520.125}
      - payload: {meter_id: m2, read_on: "2026-03-02", kwh: 88}
    expect: {meter_reading: [{meter_id: m1, read_on: "2026-03-01", kwh: 1520.125}, {meter_id: m2, read_on: "2026-03-02", kwh: 88}]}

- name: Keeps the newest version of a subscription with an upsert in a SQL file
  files:
    business-tables.sql: |
      CREATE TABLE subscription (id text PRIMARY KEY, tariff text NOT NULL, version int NOT NULL, changed_at timestamptz NOT NULL);
    upsert.sql: |
      -- Events can overtake each other, so an older version mustn't win.
      INSERT INTO subscription AS s (id, tariff, version, changed_at)
      VALUES (:#${body[id]}, :#${body[tariff]}, :#${body[version]}, CAST(:#${body[changed_at]} AS timestamptz))
      ON CONFLICT (id) DO UPDATE
        SET tariff = excluded.tariff, version = excluded.version, changed_at = excluded.changed_at
        WHERE s.version < excluded.version
    handle.camel.yaml: |
      - route:
          id: subscription-changed
          description: Mirrors subscriptions from the CRM
          from:
            uri: direct:handle
            steps:
              - unmarshal:
                  json:
                    library: Jackson
              - to:
                  uri: sql:file:{{twinbox.topic-dir}}/upsert.sql
  test:
    events:
      - payload: {id: s1, tariff: green, version: 3, changed_at: "2026-02-03T09:00:00Z"}
      - payload: {id: s1, tariff: basic, version: 2, changed_at: "2026-02-01T09:00:00Z"}
    expect: {subscription: [{id: s1, tariff: green, version: 3}]}

- name: Changes the state of a contract according to the event type
  files:
    business-tables.sql: |
      CREATE TABLE contract (id text PRIMARY KEY, state text NOT NULL, ends_on date);
    handle.camel.yaml: |
      - from:
          uri: direct:handle
          steps:
            - unmarshal: {json: {}}
            - choice:
                when:
                  - simple: "${header.type} == 'activated'"
                    steps:
                      - to: "sql:UPDATE contract SET state = 'active' WHERE id = :#id"
                  - simple: "${header.type} in 'cancelled,moved_out'"
                    steps:
                      - to: "sql:UPDATE contract SET state = 'ended', ends_on = CAST(:#ends_on AS date) WHERE id = :#id"
                otherwise:
                  steps:
                    - log: "Nothing to do for type ${header.type} in event ${header.outbox_id}"
  test:
    before: {contract: [{id: c1, state: new}, {id: c2, state: active}, {id: c3, state: active}]}
    events:
      - {payload: {id: c1}, attributes: {type: activated}}
      - {payload: {id: c2, ends_on: "2026-06-30"}, attributes: {type: moved_out}}
      - {payload: {id: c3}, attributes: {type: viewed}}
    expect: {contract: [{id: c1, state: active, ends_on: null}, {id: c2, state: ended, ends_on: "2026-06-30"}, {id: c3, state: active, ends_on: null}]}

- name: Stores an invoice and splits it into its lines
  files:
    business-tables.sql: |
      CREATE TABLE invoice (id text PRIMARY KEY, account_id text NOT NULL);
      CREATE TABLE invoice_line (invoice_id text REFERENCES invoice, line_no int, item text NOT NULL, cents bigint NOT NULL, PRIMARY KEY (invoice_id, line_no));
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - setProperty:
                  name: invoiceId
                  simple: "${body[id]}"
              - to: "sql:INSERT INTO invoice (id, account_id) VALUES (:#id, :#account_id)"
              - split:
                  simple: "${body[lines]}"
                  stopOnException: true
                  steps:
                    - to: >-
                        sql:INSERT INTO invoice_line (invoice_id, line_no, item, cents)
                        VALUES (:#${exchangeProperty.invoiceId}, :#${exchangeProperty.CamelSplitIndex} + 1, :#item, :#cents)
  test:
    events:
      - payload: {id: i1, account_id: a1, lines: [{item: base fee, cents: 990}, {item: energy, cents: 6120}]}
      - payload: {id: i2, account_id: a2, lines: []}
    expect:
      invoice: [{id: i1}, {id: i2}]
      invoice_line: [{invoice_id: i1, line_no: 1, item: base fee, cents: 990}, {invoice_id: i1, line_no: 2, item: energy, cents: 6120}]

- name: Prices consumption with a tariff looked up into a header
  files:
    business-tables.sql: |
      CREATE TABLE tariff (code text PRIMARY KEY, cents_per_kwh int NOT NULL);
      CREATE TABLE charge (id text PRIMARY KEY, cents bigint NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - to: "sql:SELECT cents_per_kwh FROM tariff WHERE code = :#tariff?outputType=SelectOne&outputHeader=price"
              - validate:
                  simple: "${header.price} != null"
              - to: "sql:INSERT INTO charge (id, cents) VALUES (:#id, CAST(:#kwh AS bigint) * CAST(:#price AS bigint))"
  test:
    before: {tariff: [{code: basic, cents_per_kwh: 31}, {code: night, cents_per_kwh: 22}]}
    events:
      - payload: {id: ch1, tariff: basic, kwh: 200}
      - payload: {id: ch2, tariff: night, kwh: 50}
    expect: {charge: [{id: ch1, cents: 6200}, {id: ch2, cents: 1100}]}

- name: Books a payment on the account of its mandate, or parks it
  files:
    business-tables.sql: |
      CREATE TABLE mandate (ref text PRIMARY KEY, account_id text NOT NULL, ledger text NOT NULL);
      CREATE TABLE booking (payment_id text PRIMARY KEY, account_id text NOT NULL, ledger text NOT NULL, cents int NOT NULL);
      CREATE TABLE suspense (payment_id text PRIMARY KEY, cents int NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - to:
                  uri: "sql:SELECT account_id, ledger FROM mandate WHERE ref = :#${body[mandate]}"
                  parameters:
                    outputType: SelectOne
                  variableReceive: found
              - choice:
                  when:
                    - expression:
                        simple:
                          expression: "${variable.found} == null"
                      steps:
                        - to: "sql:INSERT INTO suspense VALUES (:#${body[id]}, :#${body[cents]})"
                  otherwise:
                    steps:
                      - to: "sql:INSERT INTO booking VALUES (:#${body[id]}, :#${variable.found[account_id]}, :#${variable.found[ledger]}, :#${body[cents]})"
  test:
    before: {mandate: [{ref: md1, account_id: a1, ledger: gas}]}
    events:
      - payload: {id: p1, mandate: md1, cents: 7500}
      - payload: {id: p2, mandate: md9, cents: 1200}
    expect: {booking: [{payment_id: p1, account_id: a1, ledger: gas, cents: 7500}], suspense: [{payment_id: p2, cents: 1200}]}

- name: Stores billing preferences with defaults for optional fields
  refused: "write ${optional(${body[due_day]})}"
  advised:
    ":#${body[due_day]}": ":#${optional(${body[due_day]})}"
    ":#${body[po_number]}": ":#${optional(${body[po_number]})}"
  files:
    business-tables.sql: |
      CREATE TABLE billing_preference (account_id text PRIMARY KEY, channel text NOT NULL, due_day int NOT NULL, po_number text);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - setVariable:
                  name: deliveryChannel
                  simple: "${body[channel]} ?: 'email'"
              - to: >-
                  sql:INSERT INTO billing_preference (account_id, channel, due_day, po_number)
                  VALUES (:#${body[account_id]}, :#${variable.deliveryChannel}, COALESCE(CAST(:#${body[due_day]} AS int), 1), :#${body[po_number]})
  test:
    events:
      - payload: {account_id: a1, channel: post, due_day: 15, po_number: PO-7}
      - payload: {account_id: a2}
      - payload: {account_id: a3, channel: null, due_day: 28, po_number: null}
    expect:
      billing_preference:
        - {account_id: a1, channel: post, due_day: 15, po_number: PO-7}
        - {account_id: a2, channel: email, due_day: 1, po_number: null}
        - {account_id: a3, channel: email, due_day: 28, po_number: null}

- name: Inserts the quarter-hour values of a smart meter as one batch
  files:
    business-tables.sql: |
      CREATE TABLE load_profile (meter_id text, slot int, wh int NOT NULL, PRIMARY KEY (meter_id, slot));
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - setHeader:
                  name: meterId
                  simple: "${body[meter_id]}"
              - setBody:
                  simple: "${body[intervals]}"
              - to: "sql:INSERT INTO load_profile (meter_id, slot, wh) VALUES (:#meterId, :#slot, :#wh)?batch=true"
              - log:
                  loggingLevel: DEBUG
                  message: "Stored ${header.CamelSqlUpdateCount} intervals of ${header.meterId}"
  test:
    events:
      - payload: {meter_id: m1, intervals: [{slot: 0, wh: 120}, {slot: 1, wh: 95}, {slot: 2, wh: 0}]}
    expect: {load_profile: [{meter_id: m1, slot: 0, wh: 120}, {meter_id: m1, slot: 1, wh: 95}, {meter_id: m1, slot: 2, wh: 0}]}

- name: Marks all invoices of a remittance as paid with an IN list
  files:
    business-tables.sql: |
      CREATE TABLE invoice (id text PRIMARY KEY, remittance_id text, paid boolean NOT NULL DEFAULT false);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - filter:
                  simple: "${body[invoices].size()} > 0"
                  steps:
                    - setHeader:
                        name: invoiceIds
                        simple: "${body[invoices]}"
                    - to: "sql:UPDATE invoice SET paid = true, remittance_id = :#id WHERE id IN (:#in:invoiceIds)"
  test:
    before: {invoice: [{id: i1}, {id: i2}, {id: i3}]}
    events:
      - payload: {id: r1, invoices: [i1, i3]}
      - payload: {id: r2, invoices: []}
    expect: {invoice: [{id: i1, paid: true, remittance_id: r1}, {id: i2, paid: false, remittance_id: null}, {id: i3, paid: true, remittance_id: r1}]}

- name: Opens a dunning case above a configured amount and counts it
  files:
    business-tables.sql: |
      CREATE TABLE dunning_case (invoice_id text PRIMARY KEY, fee_cents int NOT NULL, pay_by date NOT NULL);
    topic.properties: |
      dunning.minimum-cents=500
      dunning.fee-cents=250
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - filter:
                  simple: "${body[open_cents]} >= {{dunning.minimum-cents}} && ${body[disputed]} == false"
                  steps:
                    - to: "sql:INSERT INTO dunning_case VALUES (:#invoice_id, {{dunning.fee-cents}}, CAST(:#due_on AS date) + {{dunning.grace-days:14}})"
                    - to: "micrometer:counter:dunning.cases.opened?tags.level=1"
  test:
    events:
      - payload: {invoice_id: i1, open_cents: 8000, disputed: false, due_on: "2026-01-25"}
      - payload: {invoice_id: i2, open_cents: 120, disputed: false, due_on: "2026-01-25"}
      - payload: {invoice_id: i3, open_cents: 9000, disputed: true, due_on: "2026-01-25"}
    expect: {dunning_case: [{invoice_id: i1, fee_cents: 250, pay_by: "2026-02-08"}]}

- name: Adds VAT to a net amount with a rate from the settings
  files:
    business-tables.sql: |
      CREATE TABLE fee (id text PRIMARY KEY, net numeric(10,2) NOT NULL, gross numeric(10,2) NOT NULL, currency text NOT NULL);
    topic.properties: |
      vat.rate=19
    fee.sql: |
      INSERT INTO fee (id, net, gross, currency)
      SELECT :#feeId, v.net, round(v.net * (100 + CAST(:#vatRate AS int)) / 100, 2), :#currency
      FROM (SELECT CAST(:#netAmount AS numeric) AS net) v;
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - setHeaders:
                  headers:
                    - name: feeId
                      simple: "${body[id]}"
                    - name: netAmount
                      simple: "${body[net]}"
                    - name: vatRate
                      constant: "{{vat.rate}}"
                    - name: currency
                      constant: EUR
              - to: sql:file:{{twinbox.topic-dir}}/fee.sql
  test:
    events:
      - payload: {id: f1, net: "42.50"}
    expect: {fee: [{id: f1, net: 42.5, gross: 50.58, currency: EUR}]}

- name: Books both sides of a transfer through a shared sub-route
  files:
    business-tables.sql: |
      CREATE TABLE journal (transfer_id text, side text, account_id text NOT NULL, cents int NOT NULL, event_id text NOT NULL, PRIMARY KEY (transfer_id, side));
    handle.camel.yaml: |
      - route:
          id: transfer
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - setVariables:
                  variables:
                    - {name: side, constant: debit}
                    - {name: account, simple: "${body[from]}"}
              - to: direct:post-entry
              - setVariables:
                  variables:
                    - {name: side, constant: credit}
                    - {name: account, simple: "${body[to]}"}
              - to: direct:post-entry
      - route:
          id: post-entry
          from:
            uri: direct:post-entry
            steps:
              - to: "sql:INSERT INTO journal VALUES (:#id, :#${variable.side}, :#${variable.account}, :#cents, :#outbox_id)"
  test:
    events:
      - payload: {id: t1, from: a1, to: a2, cents: 3000}
    expect: {journal: [{transfer_id: t1, side: debit, account_id: a1, cents: 3000}, {transfer_id: t1, side: credit, account_id: a2, cents: 3000}]}

- name: Adds a top-up to a prepaid balance and creates the row if none was updated
  refused: "add the option `allowNoRows=true`"
  advised:
    "query: \"UPDATE": "allowNoRows: true\n              query: \"UPDATE"
  files:
    business-tables.sql: |
      CREATE TABLE prepaid (meter_id text PRIMARY KEY, cents bigint NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - to:
                  uri: sql
                  parameters:
                    query: "UPDATE prepaid SET cents = cents + :#cents WHERE meter_id = :#meter_id"
              - filter:
                  expression:
                    simple:
                      expression: "${header.CamelSqlUpdateCount} == 0"
                  steps:
                    - to:
                        uri: sql
                        parameters:
                          query: "INSERT INTO prepaid (meter_id, cents) VALUES (:#meter_id, :#cents)"
  test:
    before: {prepaid: [{meter_id: m1, cents: 400}]}
    events:
      - payload: {meter_id: m1, cents: 1000}
      - payload: {meter_id: m1, cents: 500}
      - payload: {meter_id: m2, cents: 2000}
    expect: {prepaid: [{meter_id: m1, cents: 1900}, {meter_id: m2, cents: 2000}]}

- name: Reads a meter value from an XML document inside the payload
  files:
    business-tables.sql: |
      CREATE TABLE grid_reading (meter_id text PRIMARY KEY, unit text NOT NULL, reading numeric NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - setBody:
                  simple: "${body[document]}"
              - setHeader:
                  name: meter
                  xpath: {expression: /reading/@meter, resultType: java.lang.String}
              - setHeader:
                  name: unit
                  xpath: {expression: /reading/value/@unit, resultType: java.lang.String}
              - setHeader:
                  name: amount
                  xpath: {expression: /reading/value/text(), resultType: java.lang.String}
              - to: "sql:INSERT INTO grid_reading VALUES (:#meter, :#unit, CAST(:#amount AS numeric))"
  test:
    events:
      - payload: {document: '<reading meter="m7"><value unit="m3">311.4</value></reading>'}
    expect: {grid_reading: [{meter_id: m7, unit: m3, reading: 311.4}]}

- name: Replaces the add-ons of a subscription from a comma-separated list
  files:
    business-tables.sql: |
      CREATE TABLE add_on (subscription_id text, code text, PRIMARY KEY (subscription_id, code));
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - setHeader:
                  name: subscriptionId
                  simple: "${body[id]}"
              - to: "sql:DELETE FROM add_on WHERE subscription_id = :#subscriptionId"
              - setBody:
                  simple: "${body[add_ons]}"
              - split:
                  tokenize:
                    token: ","
                  steps:
                    - transform:
                        simple: "${body.trim().toUpperCase()}"
                    - to: "sql:INSERT INTO add_on VALUES (:#subscriptionId, :#${body})"
  test:
    before: {add_on: [{subscription_id: s1, code: OLD}, {subscription_id: s2, code: SOLAR}]}
    events:
      - payload: {id: s1, add_ons: "solar, wallbox"}
    expect: {add_on: [{subscription_id: s1, code: SOLAR}, {subscription_id: s1, code: WALLBOX}, {subscription_id: s2, code: SOLAR}]}

- name: Archives the whole payload as jsonb with an optional attribute
  refused: "write ${optional(${header.market})}"
  advised:
    ":#${header.market}": ":#${optional(${header.market})}"
  files:
    business-tables.sql: |
      CREATE TABLE tariff_archive (
        event_id text PRIMARY KEY, market text, received_on date NOT NULL, document jsonb NOT NULL,
        title text GENERATED ALWAYS AS (document ->> 'title') STORED);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - convertBodyTo:
                  type: java.lang.String
                  charset: UTF-8
              - setHeader:
                  name: today
                  simple: "${date:now:yyyy-MM-dd}"
              - to: >-
                  sql:INSERT INTO tariff_archive (event_id, market, received_on, document)
                  VALUES (:#outbox_id, :#${header.market}, CAST(:#today AS date), CAST(:#${body} AS jsonb))
  test:
    events:
      - {payload: {title: "Ökostrom 24", prices: [31, 29]}, attributes: {market: de}}
      - {payload: {title: Flex, prices: []}}
    expect: {tariff_archive: [{title: "Ökostrom 24", market: de}, {title: Flex, market: null}]}

- name: Creates one row per month of an instalment plan in a loop
  files:
    business-tables.sql: |
      CREATE TABLE instalment (plan_id text, due_on date, cents int NOT NULL, PRIMARY KEY (plan_id, due_on));
    instalment.sql: |
      INSERT INTO instalment (plan_id, due_on, cents)
      VALUES (:#id,
              CAST(CAST(:#first_due AS date) + make_interval(months => CAST(:#${exchangeProperty.CamelLoopIndex} AS int)) AS date),
              :#monthly_cents)
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - validate:
                  simple: "${body[months]} range '1..24'"
              - loop:
                  simple: "${body[months]}"
                  steps:
                    - to: sql:file:{{twinbox.topic-dir}}/instalment.sql
  test:
    events:
      - payload: {id: pl1, first_due: "2026-01-31", months: 3, monthly_cents: 4000}
    expect: {instalment: [{plan_id: pl1, due_on: "2026-01-31", cents: 4000}, {plan_id: pl1, due_on: "2026-02-28", cents: 4000}, {plan_id: pl1, due_on: "2026-03-31", cents: 4000}]}

- name: Stores a supply point from nested fields
  refused: "write ${optional(${body[address][floor]})}"
  advised:
    ":#${body[address][floor]}": ":#${optional(${body[address][floor]})}"
  files:
    business-tables.sql: |
      CREATE TABLE supply_point (id text PRIMARY KEY, postcode text NOT NULL, floor text, main_meter text NOT NULL, meter_count int NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct
            parameters:
              name: handle
            steps:
              - unmarshal:
                  json:
                    library: Jackson
                    unmarshalType: java.util.Map
              - setHeader:
                  name: meterCount
                  expression:
                    simple:
                      expression: "${body[meters].size()}"
                      resultType: java.lang.Integer
              - to:
                  uri: >-
                    sql:INSERT INTO supply_point VALUES (:#${body[id]}, :#${body[address][postcode]},
                    :#${body[address][floor]}, :#${body[meters][0][serial]}, :#meterCount)
  test:
    events:
      - payload: {id: sp1, address: {postcode: "01067", floor: 2nd}, meters: [{serial: m1}, {serial: m2}]}
      - payload: {id: sp2, address: {postcode: "20095"}, meters: [{serial: m3}]}
    expect: {supply_point: [{id: sp1, postcode: "01067", floor: 2nd, main_meter: m1, meter_count: 2}, {id: sp2, postcode: "20095", floor: null, main_meter: m3, meter_count: 1}]}

- name: Records a meter exchange through the jdbc component
  files:
    business-tables.sql: |
      CREATE TABLE meter_exchange (old_meter text PRIMARY KEY, new_meter text NOT NULL, final_kwh int NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - setHeaders:
                  headers:
                    - {name: oldMeter, simple: "${body[old_meter]}"}
                    - {name: newMeter, simple: "${body[new_meter]}"}
                    - {name: finalKwh, simple: "${body[final_kwh]}"}
              - setBody:
                  constant: "INSERT INTO meter_exchange (old_meter, new_meter, final_kwh) VALUES (:?oldMeter, :?newMeter, :?finalKwh)"
              - to: jdbc:dataSource?useHeadersAsParameters=true
  test:
    events:
      - payload: {old_meter: m1, new_meter: m9, final_kwh: 48211}
    expect: {meter_exchange: [{old_meter: m1, new_meter: m9, final_kwh: 48211}]}

- name: Validates a payout, and logs and raises any failure
  files:
    business-tables.sql: |
      CREATE TABLE payout (id text PRIMARY KEY, account_id text NOT NULL, cents int NOT NULL CHECK (cents > 0));
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - doTry:
                  steps:
                    - validate:
                        simple: "${body[account_id]} regex '^a[0-9]+$' && ${body[cents]} > 0"
                    - to: "sql:INSERT INTO payout VALUES (:#id, :#account_id, :#cents)"
                  doCatch:
                    - exception:
                        - org.apache.camel.ValidationException
                      steps:
                        - log:
                            loggingLevel: WARN
                            message: "Event ${header.outbox_id} is not a valid payout"
                        - throwException:
                            exceptionType: java.lang.IllegalArgumentException
                            message: "Invalid payout in event ${header.outbox_id}"
  test:
    events:
      - payload: {id: po1, account_id: a12, cents: 15300}
    expect: {payout: [{id: po1, account_id: a12, cents: 15300}]}

- name: Enriches an outage with the affected contracts and credits each of them
  files:
    business-tables.sql: |
      CREATE TABLE contract (id text PRIMARY KEY, grid_area text NOT NULL, daily_cents int NOT NULL);
      CREATE TABLE outage_credit (outage_id text, contract_id text, cents int NOT NULL, PRIMARY KEY (outage_id, contract_id));
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - setProperty:
                  name: outage
                  simple: "${body}"
              - enrich:
                  expression:
                    constant: direct:contracts-in-area
              - split:
                  simple: "${body}"
                  steps:
                    - to: "sql:INSERT INTO outage_credit VALUES (:#${exchangeProperty.outage[id]}, :#contract_id, :#credit)"
      - route:
          from:
            uri: direct:contracts-in-area
            steps:
              - to: "sql:SELECT id AS contract_id, daily_cents * CAST(:#days AS int) AS credit FROM contract WHERE grid_area = :#area ORDER BY id"
  test:
    before: {contract: [{id: c1, grid_area: north, daily_cents: 40}, {id: c2, grid_area: north, daily_cents: 55}, {id: c3, grid_area: south, daily_cents: 40}]}
    events:
      - payload: {id: o1, area: north, days: 2}
      - payload: {id: o2, area: west, days: 1}
    expect: {outage_credit: [{outage_id: o1, contract_id: c1, cents: 80}, {outage_id: o1, contract_id: c2, cents: 110}]}

- name: Uses the generated id of a billing run for its accounts
  files:
    business-tables.sql: |
      CREATE TABLE billing_run (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, period text NOT NULL UNIQUE);
      CREATE TABLE billing_run_account (run_id bigint NOT NULL REFERENCES billing_run, account_id text NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - to:
                  uri: "sql:INSERT INTO billing_run (period) VALUES (:#period) RETURNING id"
                  parameters:
                    outputType: SelectOne
                    outputHeader: runId
              - split:
                  expression:
                    simple:
                      expression: "${body[accounts]}"
                  streaming: true
                  steps:
                    - to: "sql:INSERT INTO billing_run_account (run_id, account_id) VALUES (:#runId, :#${body})"
              - log: "Billing run ${header.runId} is planned"
  test:
    events:
      - payload: {period: 2026-Q1, accounts: [a1, a2]}
    expect: {billing_run: [{period: 2026-Q1}], billing_run_account: [{account_id: a1}, {account_id: a2}]}

- name: Assigns a charging session to its local billing day and times the insert
  files:
    business-tables.sql: |
      CREATE TABLE charging_session (id text PRIMARY KEY, billing_day date NOT NULL, wh int NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - setHeader:
                  name: endedAt
                  simple:
                    expression: "${body[ended_ms]}"
                    resultType: java.lang.Long
              - setHeader:
                  name: billingDay
                  simple: "${date-with-timezone:header.endedAt:Europe/Berlin:yyyy-MM-dd}"
              - to: micrometer:timer:charging.insert?action=start
              - to: "sql:INSERT INTO charging_session VALUES (:#id, CAST(:#billingDay AS date), :#wh)"
              - to: micrometer:timer:charging.insert?action=stop
              - to: "micrometer:summary:charging.energy?value=${body[wh]}"
  test:
    events:
      - payload: {id: cs1, ended_ms: 1767223800000, wh: 18400}
      - payload: {id: cs2, ended_ms: 1767182400000, wh: 7000}
    expect: {charging_session: [{id: cs1, billing_day: "2026-01-01", wh: 18400}, {id: cs2, billing_day: "2025-12-31", wh: 7000}]}

- name: Ignores test meters and stores the others with positional parameters
  files:
    business-tables.sql: |
      CREATE TABLE meter (serial text PRIMARY KEY, medium text NOT NULL, digits int NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - filter:
                  simple: "${body[serial]} startsWith 'TEST-'"
                  steps:
                    - log: "Ignoring the test meter in event ${header.outbox_id}"
                    - stop: {}
              - setBody:
                  simple: "${body[row]}"
              - to: "sql:INSERT INTO meter (serial, medium, digits) VALUES (#, #, #)"
  test:
    events:
      - payload: {serial: m1, row: [m1, water, 6]}
      - payload: {serial: TEST-1, row: [TEST-1, gas, 5]}
    expect: {meter: [{serial: m1, medium: water, digits: 6}]}

- name: Applies a returned direct debit to two tables with a sequential multicast
  files:
    business-tables.sql: |
      CREATE TABLE invoice (id text PRIMARY KEY, state text NOT NULL);
      CREATE TABLE debit_return (invoice_id text PRIMARY KEY, reason text NOT NULL, fee_cents int NOT NULL);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - setHeader: {name: fee, constant: {expression: "0", resultType: java.lang.Integer}}
              - filter:
                  simple: "${body[reason]} == 'AM04'"
                  steps:
                    - setHeader: {name: fee, constant: {expression: "350", resultType: java.lang.Integer}}
              - multicast:
                  stopOnException: true
                  steps:
                    - to: "sql:UPDATE invoice SET state = 'open' WHERE id = :#invoice_id"
                    - to: "sql:INSERT INTO debit_return VALUES (:#invoice_id, :#reason, :#fee)"
  test:
    before: {invoice: [{id: i1, state: paid}, {id: i2, state: paid}, {id: i3, state: paid}]}
    events:
      - payload: {invoice_id: i1, reason: AM04}
      - payload: {invoice_id: i2, reason: MS03}
    expect:
      invoice: [{id: i1, state: open}, {id: i2, state: open}, {id: i3, state: paid}]
      debit_return: [{invoice_id: i1, reason: AM04, fee_cents: 350}, {invoice_id: i2, reason: MS03, fee_cents: 0}]

- name: Sends each kind of supply lock event to the sub-route of that name
  refused: "use `choice`"
  advised:
    "toD: \"direct:supply-${header.type}\"": "choice: {when: [{simple: \"${header.type} == 'locked'\", steps: [to: 'direct:supply-locked']}, {simple: \"${header.type} == 'unlocked'\", steps: [to: 'direct:supply-unlocked']}]}"
  files:
    business-tables.sql: |
      CREATE TABLE supply_lock (meter_id text PRIMARY KEY, reason text);
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - validate:
                  simple: "${header.type} in 'locked,unlocked'"
              - unmarshal: {json: {}}
              - toD: "direct:supply-${header.type}"
      - route:
          from:
            uri: direct:supply-locked
            steps:
              - to: "sql:INSERT INTO supply_lock VALUES (:#meter_id, :#${body[reason]}) ON CONFLICT DO NOTHING"
      - route:
          from:
            uri: direct:supply-unlocked
            steps:
              - to: "sql:DELETE FROM supply_lock WHERE meter_id = :#meter_id"
  test:
    before: {supply_lock: [{meter_id: m1, reason: arrears}]}
    events:
      - {payload: {meter_id: m1}, attributes: {type: unlocked}}
      - {payload: {meter_id: m2, reason: vacancy}, attributes: {type: locked}}
    expect: {supply_lock: [{meter_id: m2, reason: vacancy}]}

- name: Posts a payout as it is and stores the provider's reference
  files:
    business-tables.sql: |
      CREATE TABLE payout (id text PRIMARY KEY, cents int NOT NULL, provider_ref text NOT NULL);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - setHeader: {name: CamelHttpMethod, constant: POST}
              - setHeader: {name: Content-Type, constant: application/json}
              - setHeader: {name: Authorization, constant: "Bearer {{provider.key}}"}
              - to: "{{provider.url}}/v1/payouts"
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - setVariable: {name: payout, simple: "${body}"}
              - setBody: {simple: "${variable.response}"}
              - unmarshal: {json: {}}
              - to: "sql:INSERT INTO payout VALUES (:#${variable.payout[id]}, :#${variable.payout[cents]}, :#${body[id]})"
  test:
    events:
      - payload: {id: po1, cents: 4200}
        request: {method: POST, path: /v1/payouts, headers: {Authorization: Bearer provider.key}, body: {id: po1, cents: 4200}}
        response: {id: r1}
    expect: {payout: [{id: po1, cents: 4200, provider_ref: r1}]}

- name: Collects a direct debit with a form request
  files:
    business-tables.sql: |
      CREATE TABLE collection (invoice_id text PRIMARY KEY, debit_id text NOT NULL, state text NOT NULL);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - unmarshal: {json: {}}
              - setHeaders:
                  headers:
                    - {name: Content-Type, constant: application/x-www-form-urlencoded}
                    - {name: X-Api-Key, simple: "${properties:provider.key}"}
              - setBody:
                  simple: "amount=${body[cents]}&currency=eur&mandate=${body[mandate]}"
              - to: "{{provider.url}}/v1/debits?httpMethod=POST"
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - to: >-
                  sql:INSERT INTO collection SELECT :#invoice_id, r ->> 'id', r ->> 'status'
                  FROM (SELECT CAST(:#${variable.response} AS jsonb) AS r) answer
  test:
    events:
      - payload: {invoice_id: i1, cents: 8990, mandate: md1}
        request: {method: POST, path: /v1/debits, headers: {X-Api-Key: provider.key}, form: {amount: "8990", currency: eur, mandate: md1}}
        response: {id: d1, status: pending}
    expect: {collection: [{invoice_id: i1, debit_id: d1, state: pending}]}

- name: Fetches a spot price with a query string
  files:
    business-tables.sql: |
      CREATE TABLE spot_price (zone text, day date, eur_per_mwh numeric(8,2) NOT NULL, PRIMARY KEY (zone, day));
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - unmarshal: {json: {}}
              - setHeader: {name: CamelHttpQuery, simple: "day=${body[day]}&zone=${body[zone]}"}
              - setHeader: {name: CamelHttpMethod, constant: GET}
              - setBody: {simple: "${null}"}
              - to: "{{provider.url}}/v2/prices"
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - unmarshal:
                  json: {}
                  variableSend: response
                  variableReceive: quote
              - to: "sql:INSERT INTO spot_price VALUES (:#zone, CAST(:#day AS date), :#${variable.quote[price]})"
  test:
    events:
      - payload: {zone: DE, day: "2026-04-01"}
        request: {method: GET, path: "/v2/prices?day=2026-04-01&zone=DE"}
        response: {price: 87.35}
    expect: {spot_price: [{zone: DE, day: "2026-04-01", eur_per_mwh: 87.35}]}

- name: Disconnects a meter remotely through a dynamic path
  files:
    business-tables.sql: |
      CREATE TABLE meter (id text PRIMARY KEY, relay text NOT NULL);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - unmarshal: {json: {}}
              - setVariable: {name: meterId, simple: "${body[meter_id]}"}
              - setHeader: {name: CamelHttpMethod, constant: PUT}
              - setHeader: {name: Content-Type, constant: application/json}
              - setBody:
                  constant: '{"relay": "open"}'
              - toD: "{{provider.url}}/v1/meters/${variable.meterId}/relay"
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - to: "sql:UPDATE meter SET relay = 'open' WHERE id = :#meter_id"
  test:
    before: {meter: [{id: m1, relay: closed}, {id: m2, relay: closed}]}
    events:
      - payload: {meter_id: m1}
        request: {method: PUT, path: /v1/meters/m1/relay, body: {relay: open}}
        response: {accepted: true}
    expect: {meter: [{id: m1, relay: open}, {id: m2, relay: closed}]}

- name: Builds a dunning letter from a table row and sends it to the print service
  files:
    business-tables.sql: |
      CREATE TABLE account (id text PRIMARY KEY, postcode text NOT NULL, language text NOT NULL);
      CREATE TABLE letter (account_id text, level int, job_id text NOT NULL, PRIMARY KEY (account_id, level));
    letter.sql: |
      SELECT id AS recipient, postcode, language, CAST(:#level AS int) AS level
      FROM account
      WHERE id = :#account_id
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - unmarshal: {json: {}}
              - to: sql:file:{{twinbox.topic-dir}}/letter.sql?outputType=SelectOne
              - marshal:
                  json: {library: Jackson}
              - to:
                  uri: "{{provider.url}}/v1/letters"
                  parameters:
                    httpMethod: POST
              - unmarshal: {json: {}}
              - setBody: {simple: "${body[job][id]}"}
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - to: "sql:INSERT INTO letter VALUES (:#account_id, :#level, :#${variable.response})"
  test:
    before: {account: [{id: a1, postcode: "50667", language: de}]}
    events:
      - payload: {account_id: a1, level: 2}
        request: {method: POST, path: /v1/letters, body: {recipient: a1, postcode: "50667", language: de, level: 2}}
        response: {job: {id: j5}}
    expect: {letter: [{account_id: a1, level: 2, job_id: j5}]}

- name: Refunds a credit above the minimum and carries a smaller one forward
  files:
    business-tables.sql: |
      CREATE TABLE settlement (id text PRIMARY KEY, outcome text NOT NULL);
    topic.properties: |
      refund.minimum-cents=1000
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - unmarshal: {json: {}}
              - choice:
                  when:
                    - simple: "${body[credit_cents]} >= {{refund.minimum-cents}}"
                      steps:
                        - setBody:
                            simple: '{"amount": ${body[credit_cents]}, "reference": "${body[id]}"}'
                        - setHeader: {name: Content-Type, constant: application/json}
                        - to: "{{provider.url}}/v1/refunds"
                        - setBody: {constant: refunded}
                  otherwise:
                    steps:
                      - setBody: {constant: carried forward}
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - to: "sql:INSERT INTO settlement VALUES (:#id, :#${variable.response})"
  test:
    events:
      - payload: {id: st1, credit_cents: 5600}
        request: {method: POST, path: /v1/refunds, body: {amount: 5600, reference: st1}}
        response: {id: r1}
      - payload: {id: st2, credit_cents: 300}
        request: []
    expect: {settlement: [{id: st1, outcome: refunded}, {id: st2, outcome: carried forward}]}

- name: Creates an e-invoice and then sends it with a second request
  files:
    business-tables.sql: |
      CREATE TABLE e_invoice (invoice_id text PRIMARY KEY, document_id text NOT NULL);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - setProperty: {name: baseKey, header: Idempotency-Key}
              - setHeader: {name: Content-Type, constant: application/json}
              - to: "{{provider.url}}/v1/documents?httpMethod=POST"
              - unmarshal: {json: {}}
              - setProperty: {name: documentId, simple: "${body[id]}"}
              - removeHeaders: {pattern: "CamelHttp*"}
              - setHeader: {name: Idempotency-Key, simple: "${exchangeProperty.baseKey}-send"}
              - setHeader: {name: Content-Type, constant: application/json}
              - setBody: {simple: '{"document": "${exchangeProperty.documentId}"}'}
              - to: "{{provider.url}}/v1/deliveries?httpMethod=POST"
              - setBody: {exchangeProperty: documentId}
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - setHeader: {name: documentId, variable: response}
              - to: "sql:INSERT INTO e_invoice VALUES (:#invoice_id, :#documentId)"
  test:
    events:
      - payload: {invoice_id: i1, cents: 12000}
        request: [{method: POST, path: /v1/documents, body: {invoice_id: i1, cents: 12000}}, {method: POST, path: /v1/deliveries, body: {document: doc1}}]
        response: {id: doc1}
    expect: {e_invoice: [{invoice_id: i1, document_id: doc1}]}

- name: Revokes a mandate with DELETE and a path header
  files:
    business-tables.sql: |
      CREATE TABLE mandate (ref text PRIMARY KEY, active boolean NOT NULL, revoked_at timestamptz);
    call.camel.yaml: |
      - from:
          uri: direct:call
          steps:
            - unmarshal: {json: {}}
            - setHeader: {name: CamelHttpPath, simple: "${body[ref]}"}
            - setHeader: {name: CamelHttpMethod, constant: DELETE}
            - setHeader: {name: Authorization, simple: "Token {{provider.key}}"}
            - setBody: {constant: ""}
            - to: "{{provider.url}}/v1/mandates"
            - log: "Mandate service answered ${header.CamelHttpResponseCode} for event ${header.outbox_id}"
    handle.camel.yaml: |
      - from:
          uri: direct:handle
          steps:
            - unmarshal: {json: {}}
            - to: "sql:UPDATE mandate SET active = false, revoked_at = now() WHERE ref = :#ref"
  test:
    before: {mandate: [{ref: md1, active: true}, {ref: md2, active: true}]}
    events:
      - payload: {ref: md2}
        request: {method: DELETE, path: /v1/mandates/md2, headers: {Authorization: Token provider.key}}
        response: {deleted: true}
    expect: {mandate: [{ref: md1, active: true}, {ref: md2, active: false}]}

- name: Checks a credit score with basic authentication and decides on a deposit
  files:
    business-tables.sql: |
      CREATE TABLE deposit (application_id text PRIMARY KEY, cents int NOT NULL);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - setHeader: {name: Content-Type, constant: application/json}
              - to:
                  uri: "{{provider.url}}/v3/scores"
                  parameters:
                    httpMethod: POST
                    authMethod: Basic
                    authUsername: billing
                    authPassword: "{{provider.key}}"
                    authenticationPreemptive: true
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - setHeader: {name: applicationId, simple: "${body[id]}"}
              - setBody: {variable: response}
              - unmarshal: {json: {}}
              - filter:
                  simple: "${body[score]} < 600"
                  steps:
                    - to: "sql:INSERT INTO deposit VALUES (:#applicationId, 15000)"
  test:
    events:
      - payload: {id: ap1}
        request: {method: POST, path: /v3/scores, body: {id: ap1}}
        response: {score: 480}
      - payload: {id: ap2}
        request: {method: POST, path: /v3/scores, body: {id: ap2}}
        response: {score: 720}
    expect: {deposit: [{application_id: ap1, cents: 15000}]}

- name: Asks for a reading of each meter of a building with one request per meter
  files:
    business-tables.sql: |
      CREATE TABLE reading_order (building_id text PRIMARY KEY, meters int NOT NULL);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - unmarshal: {json: {}}
              - split:
                  simple: "${body[meters]}"
                  stopOnException: true
                  steps:
                    - setHeader: {name: Idempotency-Key, simple: "${header.Idempotency-Key}-${exchangeProperty.CamelSplitIndex}"}
                    - marshal: {json: {}}
                    - to: "{{provider.url}}/v1/read-requests?httpMethod=POST"
              - setBody: {constant: ordered}
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - to: "sql:INSERT INTO reading_order VALUES (:#building_id, :#${body[meters].size()})"
  test:
    events:
      - payload: {building_id: b1, meters: [{serial: m1}, {serial: m2}]}
        request: [{method: POST, path: /v1/read-requests, body: {serial: m1}}, {method: POST, path: /v1/read-requests, body: {serial: m2}}]
        response: {queued: true}
    expect: {reading_order: [{building_id: b1, meters: 2}]}

- name: Downloads the grid fees of an operator and stores every item of the response
  refused: "CamelHttpQuery"
  advised:
    "- toD:": "- setHeader: {name: CamelHttpQuery, simple: \"operator=${exchangeProperty.operator}\"}\n        - to:"
    "operator=${exchangeProperty.operator}&": ""
    ":#${body[valid_until]}": ":#${optional(${body[valid_until]})}"
  files:
    business-tables.sql: |
      CREATE TABLE grid_fee (operator_id text, band text, cents int NOT NULL, valid_until date, PRIMARY KEY (operator_id, band));
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - unmarshal: {json: {}}
              - setProperty: {name: operator, simple: "${body[operator_id]}"}
              - removeHeaders: {pattern: "*", excludePattern: Idempotency-Key}
              - setHeader: {name: Accept, constant: application/json}
              - setBody: {simple: "${null}"}
              - toD:
                  uri: "{{provider.url}}/v1/fees?operator=${exchangeProperty.operator}&httpMethod=GET"
              - convertBodyTo: {type: String}
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - setHeader: {name: operatorId, simple: "${body[operator_id]}"}
              - setBody: {simple: "${variable.response}"}
              - unmarshal: {json: {}}
              - split:
                  simple: "${body[items]}"
                  steps:
                    - to: "sql:INSERT INTO grid_fee VALUES (:#operatorId, :#band, :#cents, CAST(:#${body[valid_until]} AS date))"
  test:
    events:
      - payload: {operator_id: g1}
        request: {method: GET, path: "/v1/fees?operator=g1", headers: {Accept: application/json}}
        response: {items: [{band: low, cents: 7, valid_until: "2026-12-31"}, {band: high, cents: 11}]}
    expect: {grid_fee: [{operator_id: g1, band: low, cents: 7, valid_until: "2026-12-31"}, {operator_id: g1, band: high, cents: 11, valid_until: null}]}

- name: Patches the plan of a subscription with an id looked up in a table, and times the request
  files:
    business-tables.sql: |
      CREATE TABLE subscription (id text PRIMARY KEY, provider_id text NOT NULL, plan text NOT NULL);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - unmarshal: {json: {}}
              - to:
                  uri: "sql:SELECT provider_id FROM subscription WHERE id = :#id?outputType=SelectOne"
                  variableReceive: providerId
              - setBody: {simple: "${body[changes]}"}
              - marshal: {json: {}}
              - setHeader: {name: CamelHttpMethod, constant: PATCH}
              - setHeader: {name: CamelHttpPath, simple: "/v1/subscriptions/${variable.providerId}"}
              - to: micrometer:timer:provider.patch?action=start
              - doTry:
                  steps:
                    - to: "{{provider.url}}"
                  doFinally:
                    steps:
                      - to: micrometer:timer:provider.patch?action=stop
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - to: "sql:UPDATE subscription SET plan = :#${body[changes][plan]} WHERE id = :#id"
  test:
    before: {subscription: [{id: s1, provider_id: sub_77, plan: basic}]}
    events:
      - payload: {id: s1, changes: {plan: green}}
        request: {method: PATCH, path: /v1/subscriptions/sub_77, body: {plan: green}}
        response: {id: sub_77, plan: green}
    expect: {subscription: [{id: s1, plan: green}]}

- name: Gets an access token in a sub-route before it hands a debt to the collection agency
  files:
    business-tables.sql: |
      CREATE TABLE handover (case_id text PRIMARY KEY, agency_ref text NOT NULL);
    call.camel.yaml: |
      - route:
          from:
            uri: direct:call
            steps:
              - setVariable: {name: debt, simple: "${bodyAs(String)}"}
              - to: direct:agency-login
              - setHeader: {name: Authorization, simple: "Bearer ${variable.token}"}
              - setHeader: {name: Content-Type, constant: application/json}
              - setBody: {variable: debt}
              - to: "{{provider.url}}/v1/claims?httpMethod=POST"
              - unmarshal: {json: {}}
              - transform: {simple: "${body[reference]}"}
      - route:
          from:
            uri: direct:agency-login
            steps:
              - setHeader: {name: Content-Type, constant: application/x-www-form-urlencoded}
              - setBody: {constant: "grant_type=client_credentials&client_id=billing&client_secret={{provider.key}}"}
              - to: "{{provider.url}}/oauth/token?httpMethod=POST"
              - unmarshal: {json: {}}
              - setVariable: {name: token, simple: "${body[access_token]}"}
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - to: "sql:INSERT INTO handover VALUES (:#case_id, :#${variable.response})"
  test:
    events:
      - payload: {case_id: dc1, cents: 31000}
        request:
          - {method: POST, path: /oauth/token, form: {grant_type: client_credentials, client_id: billing, client_secret: provider.key}}
          - {method: POST, path: /v1/claims, headers: {Authorization: Bearer t1}, body: {case_id: dc1, cents: 31000}}
        response: {access_token: t1, reference: ag9}
    expect: {handover: [{case_id: dc1, agency_ref: ag9}]}

- name: Sends a payment reminder with a template chosen by attribute and checks the answer
  files:
    business-tables.sql: |
      CREATE TABLE reminder (invoice_id text PRIMARY KEY, kind text NOT NULL, message_id text NOT NULL);
    topic.properties: |
      mail.sender=billing-desk
    call.camel.yaml: |
      - route:
          id: send-reminder
          from:
            uri: direct:call
            steps:
              - unmarshal: {json: {}}
              - setVariable: {name: locale, simple: "${body[locale]} ?: 'en'"}
              - setHeader: {name: X-Correlation-Id, header: outbox_id}
              - setHeader: {name: Content-Type, constant: "application/json; charset=UTF-8"}
              - setBody:
                  simple: |
                    {
                      "sender": "{{mail.sender}}",
                      "template": "reminder-${header.type}",
                      "locale": "${variable.locale}",
                      "invoice": "${body[invoice_id]}"
                    }
              - to: "{{provider.url}}/v1/messages?httpMethod=POST&throwExceptionOnFailure=true"
              - unmarshal: {json: {}}
              - validate: {simple: "${body[status]} == 'queued'"}
              - to: "micrometer:counter:reminders.sent?tags.kind=${header.type}"
              - setBody: {simple: "${body[message_id]}"}
    handle.camel.yaml: |
      - route:
          from:
            uri: direct:handle
            steps:
              - unmarshal: {json: {}}
              - to: "sql:INSERT INTO reminder VALUES (:#invoice_id, :#type, :#${variable.response})"
  test:
    events:
      - payload: {invoice_id: i1, locale: de}
        attributes: {type: first}
        request: {method: POST, path: /v1/messages, body: {sender: billing-desk, template: reminder-first, locale: de, invoice: i1}}
        response: {status: queued, message_id: ms1}
      - payload: {invoice_id: i2}
        attributes: {type: final}
        request: {method: POST, path: /v1/messages, body: {sender: billing-desk, template: reminder-final, locale: en, invoice: i2}}
        response: {status: queued, message_id: ms2}
    expect: {reminder: [{invoice_id: i1, kind: first, message_id: ms1}, {invoice_id: i2, kind: final, message_id: ms2}]}
