apiVersion: v1
data:
  crosswatch.json: |
    {
      "uid": "crosswatch",
      "title": "Crosswatch",
      "tags": [
        "crosswatch"
      ],
      "schemaVersion": 39,
      "version": 1,
      "editable": true,
      "refresh": "30s",
      "time": {
        "from": "now-3h",
        "to": "now"
      },
      "timezone": "",
      "templating": {
        "list": [
          {
            "name": "datasource",
            "label": "Data source",
            "type": "datasource",
            "query": "prometheus"
          },
          {
            "name": "controller",
            "label": "XRD",
            "type": "query",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "query": {
              "query": "label_values(crosswatch_composites_known, controller)",
              "refId": "controller"
            },
            "refresh": 2,
            "multi": true,
            "includeAll": true,
            "allValue": ".*"
          }
        ]
      },
      "annotations": {
        "list": []
      },
      "panels": [
        {
          "id": 1,
          "type": "row",
          "title": "Health",
          "collapsed": false,
          "gridPos": {
            "x": 0,
            "y": 0,
            "w": 24,
            "h": 1
          },
          "panels": []
        },
        {
          "id": 26,
          "type": "stat",
          "title": "Unhealthy XRs",
          "description": "XRs whose Healthy condition is False.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 1,
            "w": 4,
            "h": 4
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "color": "green",
                    "value": null
                  },
                  {
                    "color": "orange",
                    "value": 1
                  }
                ]
              },
              "noValue": "no leader"
            },
            "overrides": []
          },
          "options": {
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "colorMode": "background",
            "graphMode": "none"
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(crosswatch_composites_unhealthy)",
              "legendFormat": ""
            }
          ]
        },
        {
          "id": 27,
          "type": "stat",
          "title": "Unhealthy packages",
          "description": "Providers, Configurations and Functions whose Healthy condition is False.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 4,
            "y": 1,
            "w": 4,
            "h": 4
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "color": "green",
                    "value": null
                  },
                  {
                    "color": "orange",
                    "value": 1
                  }
                ]
              },
              "noValue": "no leader"
            },
            "overrides": []
          },
          "options": {
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "colorMode": "background",
            "graphMode": "none"
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(crosswatch_package_unhealthy)",
              "legendFormat": ""
            }
          ]
        },
        {
          "id": 2,
          "type": "stat",
          "title": "XRDs not converged",
          "description": "XRDs with XRs whose dependencies have not been recorded since the operator started.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 1,
            "w": 4,
            "h": 4
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "color": "green",
                    "value": null
                  },
                  {
                    "color": "orange",
                    "value": 1
                  }
                ]
              },
              "noValue": "no leader"
            },
            "overrides": []
          },
          "options": {
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "colorMode": "background",
            "graphMode": "none"
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "count(max by (controller) (crosswatch_converged) == 0) or max(crosswatch_converged) * 0",
              "legendFormat": ""
            }
          ]
        },
        {
          "id": 3,
          "type": "stat",
          "title": "Watches not active",
          "description": "Kinds that XRs depend on and whose watch does not deliver events.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 12,
            "y": 1,
            "w": 4,
            "h": 4
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "color": "green",
                    "value": null
                  },
                  {
                    "color": "orange",
                    "value": 1
                  }
                ]
              },
              "noValue": "no leader"
            },
            "overrides": []
          },
          "options": {
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "colorMode": "background",
            "graphMode": "none"
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(crosswatch_watches{state=~\"Starting|Forbidden|NotFound|Unwatchable|Failed\"})",
              "legendFormat": ""
            }
          ]
        },
        {
          "id": 4,
          "type": "stat",
          "title": "Event-to-reconcile latency, p99",
          "description": "99th percentile of the time from a dependency event to the start of the reconcile.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 1,
            "w": 4,
            "h": 4
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0,
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "color": "green",
                    "value": null
                  },
                  {
                    "color": "orange",
                    "value": 1
                  },
                  {
                    "color": "red",
                    "value": 5
                  }
                ]
              },
              "noValue": "no leader"
            },
            "overrides": []
          },
          "options": {
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "colorMode": "background",
            "graphMode": "none"
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "histogram_quantile(0.99, sum by (le) (rate(crosswatch_event_to_reconcile_seconds_bucket[$__rate_interval])))",
              "legendFormat": ""
            }
          ]
        },
        {
          "id": 5,
          "type": "stat",
          "title": "Time since last status publication",
          "description": "Time since all DependencyWatchStatuses were published without an error.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 20,
            "y": 1,
            "w": 4,
            "h": 4
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0,
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "color": "green",
                    "value": null
                  },
                  {
                    "color": "orange",
                    "value": 150
                  }
                ]
              },
              "noValue": "no leader"
            },
            "overrides": []
          },
          "options": {
            "reduceOptions": {
              "calcs": [
                "lastNotNull"
              ]
            },
            "colorMode": "background",
            "graphMode": "none"
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "time() - max(crosswatch_publication_success_timestamp_seconds)",
              "legendFormat": ""
            }
          ]
        },
        {
          "id": 6,
          "type": "row",
          "title": "Composite resources",
          "collapsed": false,
          "gridPos": {
            "x": 0,
            "y": 5,
            "w": 24,
            "h": 1
          },
          "panels": []
        },
        {
          "id": 7,
          "type": "timeseries",
          "title": "XRs",
          "description": "An XR is settled if its dependencies are tracked, or if it is paused, being deleted or has no usable revision.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 6,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 5,
                "showPoints": "never",
                "stacking": {
                  "mode": "none"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(crosswatch_composites_known{controller=~\"$controller\"})",
              "legendFormat": "known"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(crosswatch_composites_settled{controller=~\"$controller\"})",
              "legendFormat": "settled"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(crosswatch_composites_tracked{controller=~\"$controller\"})",
              "legendFormat": "tracked"
            },
            {
              "refId": "D",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(crosswatch_composites_synced{controller=~\"$controller\"})",
              "legendFormat": "synced"
            },
            {
              "refId": "E",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(crosswatch_composites_ready{controller=~\"$controller\"})",
              "legendFormat": "ready"
            },
            {
              "refId": "F",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(crosswatch_composites_healthy{controller=~\"$controller\"})",
              "legendFormat": "healthy"
            }
          ]
        },
        {
          "id": 8,
          "type": "timeseries",
          "title": "References",
          "description": "Dependency references, counted once per XR that has them.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 6,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 20,
                "showPoints": "never",
                "stacking": {
                  "mode": "normal"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (role) (crosswatch_references{controller=~\"$controller\"})",
              "legendFormat": "{{role}}"
            }
          ]
        },
        {
          "id": 9,
          "type": "timeseries",
          "title": "Reconciles by result",
          "description": "XR reconciles by result. Idle XRs are reconciled when a response TTL or the sync interval expires.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 6,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 20,
                "showPoints": "never",
                "stacking": {
                  "mode": "normal"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (result) (rate(crosswatch_reconciles_total{controller=~\"$controller\"}[$__rate_interval]))",
              "legendFormat": "{{result}}"
            }
          ]
        },
        {
          "id": 10,
          "type": "row",
          "title": "Change propagation",
          "collapsed": false,
          "gridPos": {
            "x": 0,
            "y": 14,
            "w": 24,
            "h": 1
          },
          "panels": []
        },
        {
          "id": 11,
          "type": "timeseries",
          "title": "Event-to-reconcile latency",
          "description": "Time from a dependency change to the start of the reconcile that it triggers.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 15,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 5,
                "showPoints": "never",
                "stacking": {
                  "mode": "none"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "histogram_quantile(0.5, sum by (le) (rate(crosswatch_event_to_reconcile_seconds_bucket{controller=~\"$controller\"}[$__rate_interval])))",
              "legendFormat": "median"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "histogram_quantile(0.9, sum by (le) (rate(crosswatch_event_to_reconcile_seconds_bucket{controller=~\"$controller\"}[$__rate_interval])))",
              "legendFormat": "90th percentile"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "histogram_quantile(0.99, sum by (le) (rate(crosswatch_event_to_reconcile_seconds_bucket{controller=~\"$controller\"}[$__rate_interval])))",
              "legendFormat": "99th percentile"
            }
          ]
        },
        {
          "id": 12,
          "type": "timeseries",
          "title": "Events",
          "description": "Informer events received, events that matched a dependency, and XRs enqueued as a result.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 15,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 5,
                "showPoints": "never",
                "stacking": {
                  "mode": "none"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(rate(crosswatch_events_received_total[$__rate_interval]))",
              "legendFormat": "received"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(rate(crosswatch_events_matched_total{controller=~\"$controller\"}[$__rate_interval]))",
              "legendFormat": "matched"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(rate(circuit_breaker_events_total{job=\"crosswatch\",controller=~\"$controller\"}[$__rate_interval]))",
              "legendFormat": "XRs enqueued"
            }
          ]
        },
        {
          "id": 25,
          "type": "timeseries",
          "title": "XRs in an update loop",
          "description": "XRs that are throttled because of an update loop, and newly detected loops.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 15,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 20,
                "showPoints": "never",
                "stacking": {
                  "mode": "none"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (controller) (crosswatch_circuits_open{controller=~\"$controller\"})",
              "legendFormat": "{{controller}}"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(increase(circuit_breaker_opens_total{job=\"crosswatch\",controller=~\"$controller\"}[$__rate_interval]))",
              "legendFormat": "detected"
            }
          ]
        },
        {
          "id": 13,
          "type": "row",
          "title": "Watches",
          "collapsed": false,
          "gridPos": {
            "x": 0,
            "y": 23,
            "w": 24,
            "h": 1
          },
          "panels": []
        },
        {
          "id": 14,
          "type": "timeseries",
          "title": "Watches by state",
          "description": "There is one watch per composed or required kind.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 24,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 20,
                "showPoints": "never",
                "stacking": {
                  "mode": "normal"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (state) (crosswatch_watches)",
              "legendFormat": "{{state}}"
            }
          ]
        },
        {
          "id": 15,
          "type": "timeseries",
          "title": "Starts, stops and failures",
          "description": "Subscriptions of controllers to watches that started or stopped, and failed watch attempts.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 24,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 5,
                "showPoints": "never",
                "stacking": {
                  "mode": "none"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(rate(engine_watches_started_total{job=\"crosswatch\"}[$__rate_interval]))",
              "legendFormat": "starts"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(rate(engine_watches_stopped_total{job=\"crosswatch\"}[$__rate_interval]))",
              "legendFormat": "stops"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (state) (rate(crosswatch_watch_failures_total[$__rate_interval]))",
              "legendFormat": "{{state}}"
            }
          ]
        },
        {
          "id": 16,
          "type": "timeseries",
          "title": "Cached objects",
          "description": "Objects in all informer caches. They account for most of the operator's memory.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 24,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 5,
                "showPoints": "never",
                "stacking": {
                  "mode": "none"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(crosswatch_watch_objects)",
              "legendFormat": "objects"
            }
          ]
        },
        {
          "id": 17,
          "type": "row",
          "title": "Functions",
          "collapsed": false,
          "gridPos": {
            "x": 0,
            "y": 32,
            "w": 24,
            "h": 1
          },
          "panels": []
        },
        {
          "id": 18,
          "type": "timeseries",
          "title": "Calls",
          "description": "Function calls by gRPC status code. OK includes responses with a fatal result.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 33,
            "w": 6,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 20,
                "showPoints": "never",
                "stacking": {
                  "mode": "normal"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (function_name, grpc_code) (rate(function_run_function_response_total{job=\"crosswatch\"}[$__rate_interval]))",
              "legendFormat": "{{function_name}} {{grpc_code}}"
            }
          ]
        },
        {
          "id": 19,
          "type": "timeseries",
          "title": "Call latency, p99",
          "description": "99th percentile of the function call duration.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 6,
            "y": 33,
            "w": 6,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 5,
                "showPoints": "never",
                "stacking": {
                  "mode": "none"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "histogram_quantile(0.99, sum by (function_name, le) (rate(function_run_function_seconds_bucket{job=\"crosswatch\"}[$__rate_interval])))",
              "legendFormat": "{{function_name}}"
            }
          ]
        },
        {
          "id": 20,
          "type": "timeseries",
          "title": "Iterations per step, mean",
          "description": "Iterations until a step's requirements were satisfied, including cached responses. The value is 1 while requirements are unchanged.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 12,
            "y": 33,
            "w": 6,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 5,
                "showPoints": "never",
                "stacking": {
                  "mode": "none"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (function_name) (rate(crosswatch_function_iterations_sum[$__rate_interval])) / sum by (function_name) (rate(crosswatch_function_iterations_count[$__rate_interval]))",
              "legendFormat": "{{function_name}}"
            }
          ]
        },
        {
          "id": 31,
          "type": "timeseries",
          "title": "Expired responses",
          "description": "Whether an unchanged request returned the same or a different response after its TTL. A function without different responses is a candidate for a longer crosswatch.io/response-ttl.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 18,
            "y": 33,
            "w": 6,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 5,
                "showPoints": "never",
                "stacking": {
                  "mode": "none"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (function_name, result) (rate(crosswatch_function_expired_responses_total[$__rate_interval]))",
              "legendFormat": "{{function_name}}: {{result}}"
            }
          ]
        },
        {
          "id": 21,
          "type": "row",
          "title": "Resource usage",
          "collapsed": false,
          "gridPos": {
            "x": 0,
            "y": 41,
            "w": 24,
            "h": 1
          },
          "panels": []
        },
        {
          "id": 22,
          "type": "timeseries",
          "title": "API requests",
          "description": "API requests by verb and reason.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 42,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "reqps",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 20,
                "showPoints": "never",
                "stacking": {
                  "mode": "normal"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (verb, reason) (rate(crosswatch_api_requests_total[$__rate_interval]))",
              "legendFormat": "{{verb}} ({{reason}})"
            }
          ]
        },
        {
          "id": 23,
          "type": "timeseries",
          "title": "Failed API requests",
          "description": "API requests that were rejected, failed or received no response.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 42,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "reqps",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 20,
                "showPoints": "never",
                "stacking": {
                  "mode": "normal"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (verb, code) (rate(crosswatch_api_requests_total{code!~\"[123]..\"}[$__rate_interval]))",
              "legendFormat": "{{verb}} {{code}}"
            }
          ]
        },
        {
          "id": 24,
          "type": "timeseries",
          "title": "Memory",
          "description": "Resident memory, live heap and memory limit per replica, and the size of the dependency trackers.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 42,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 5,
                "showPoints": "never",
                "stacking": {
                  "mode": "none"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "process_resident_memory_bytes{job=\"crosswatch\"}",
              "legendFormat": "{{pod}}"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "go_gc_heap_live_bytes{job=\"crosswatch\"}",
              "legendFormat": "{{pod}} in use"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "go_gc_gomemlimit_bytes{job=\"crosswatch\"} < 1e15",
              "legendFormat": "{{pod}} limit"
            },
            {
              "refId": "D",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(crosswatch_tracker_bytes)",
              "legendFormat": "references"
            }
          ]
        },
        {
          "id": 28,
          "type": "row",
          "title": "Rollouts",
          "collapsed": false,
          "gridPos": {
            "x": 0,
            "y": 50,
            "w": 24,
            "h": 1
          },
          "panels": []
        },
        {
          "id": 29,
          "type": "timeseries",
          "title": "Unfinished rollouts",
          "description": "The phase of each RolloutPolicy that is not Complete.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 51,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 5,
                "showPoints": "never",
                "stacking": {
                  "mode": "none"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (policy, phase) (crosswatch_rollout_phase{phase!=\"Complete\"}) > 0",
              "legendFormat": "{{policy}} {{phase}}"
            }
          ]
        },
        {
          "id": 30,
          "type": "timeseries",
          "title": "XRs under a rollout policy",
          "description": "The XRs that are behind, unhealthy or failed, per RolloutPolicy.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 12,
            "y": 51,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 5,
                "showPoints": "never",
                "stacking": {
                  "mode": "none"
                }
              }
            },
            "overrides": []
          },
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom"
            },
            "tooltip": {
              "mode": "multi",
              "sort": "desc"
            }
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (policy, state) (crosswatch_rollout_xrs{state=~\"behind|unhealthy|failed\"})",
              "legendFormat": "{{policy}} {{state}}"
            }
          ]
        }
      ]
    }
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/name: crosswatch
    grafana_dashboard: "1"
  name: crosswatch-dashboard
  namespace: crossplane-system
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/name: crosswatch
  name: crosswatch
  namespace: crossplane-system
spec:
  groups:
  - name: crosswatch
    rules:
    - alert: CrosswatchNoLeader
      annotations:
        description: Either no XRs are being reconciled, or Prometheus cannot scrape
          the leader.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchnoleader
        summary: Crosswatch has no leader.
      expr: absent(crosswatch_shard_running)
      for: 5m
      labels:
        severity: critical
    - alert: CrosswatchShardNotRunning
      annotations:
        description: The XRDs that are assigned to shard {{ $labels.shard }} are not
          being reconciled.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchshardnotrunning
        summary: A Crosswatch shard has no leader.
      expr: max without (instance, pod) (crosswatch_shard_running) == 0
      for: 5m
      labels:
        severity: critical
    - alert: CrosswatchNotConverged
      annotations:
        description: Some XRs of {{ $labels.controller }} have not completed a reconcile
          since the operator started. They are failing or still queued, or the XRD
          is not Established.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchnotconverged
        summary: Crosswatch has not tracked the dependencies of all XRs of an XRD.
      expr: max without (instance, pod) (crosswatch_converged) == 0
      for: 15m
      labels:
        severity: warning
    - alert: CrosswatchWatchNotActive
      annotations:
        description: 'Watches in state {{ $labels.state }}: {{ $value }}. XRs that
          compose or require these kinds fail, or are not reconciled when the objects
          change.'
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchwatchnotactive
        summary: Crosswatch cannot watch a kind that XRs depend on.
      expr: max without (instance, pod) (crosswatch_watches{state=~"Starting|Forbidden|NotFound|Unwatchable|Failed"})
        > 0
      for: 15m
      labels:
        severity: warning
    - alert: CrosswatchSlowToReact
      annotations:
        description: The 99th percentile of the event-to-reconcile latency of {{ $labels.controller
          }} is {{ $value | humanizeDuration }}.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchslowtoreact
        summary: Reconciles start late after dependency changes.
      expr: |-
        histogram_quantile(0.99,

          sum without (instance, pod) (rate(crosswatch_event_to_reconcile_seconds_bucket[10m]))
        ) > 5
      for: 15m
      labels:
        severity: warning
    - alert: CrosswatchFunctionErrors
      annotations:
        description: '{{ $value | humanizePercentage }} of calls to function {{ $labels.function_name
          }} are failing. XRs that use it keep their last applied state.'
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchfunctionerrors
        summary: Calls to a composition function are failing.
      expr: |-
        sum without (instance, pod, function_package, grpc_target, grpc_method, grpc_code, result_severity)

          (rate(function_run_function_response_total{job="crosswatch",grpc_code!="OK"}[5m]))
        / sum without (instance, pod, function_package, grpc_target, grpc_method, grpc_code, result_severity)

          (rate(function_run_function_response_total{job="crosswatch"}[5m]))
        > 0.1
      for: 10m
      labels:
        severity: warning
    - alert: CrosswatchReconcilesFail
      annotations:
        description: '{{ $value | humanizePercentage }} of the reconciles of {{ $labels.controller
          }} are failing. The XRs keep their last applied state.'
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchreconcilesfail
        summary: Several XRs of an XRD are failing to reconcile.
      expr: |-
        (

          sum without (instance, pod, result) (rate(crosswatch_reconciles_total{result=~"failed|fatal"}[5m]))
            / sum without (instance, pod, result) (rate(crosswatch_reconciles_total[5m]))
          > 0.1
        ) and sum without (instance, pod, result) (rate(crosswatch_reconciles_total{result=~"failed|fatal"}[5m])) > 0.06
      for: 10m
      labels:
        severity: warning
    - alert: CrosswatchCompositesUnhealthy
      annotations:
        description: 'Unhealthy XRs of {{ $labels.controller }}: {{ $value }}. Their
          Healthy condition gives the cause.'
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchcompositesunhealthy
        summary: XRs or their composed resources are failing.
      expr: min without (instance, pod) (crosswatch_composites_unhealthy) > 0
      for: 15m
      labels:
        severity: warning
    - alert: CrosswatchPackageUnhealthy
      annotations:
        description: '{{ $labels.kind }} {{ $labels.name }} has no healthy revision
          for its current spec.'
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchpackageunhealthy
        summary: A package is unhealthy.
      expr: min without (instance, pod) (crosswatch_package_unhealthy) > 0
      for: 15m
      labels:
        severity: warning
    - alert: CrosswatchDeletionsHeld
      annotations:
        description: 'The XRs of {{ $labels.controller }} keep resources that their
          pipelines no longer desire. Held deletions: {{ $value }}.'
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchdeletionsheld
        summary: Deletions of composed resources are held.
      expr: max without (instance, pod) (crosswatch_deletions_held) > 0
      for: 1m
      labels:
        severity: warning
    - alert: CrosswatchRolloutHalted
      annotations:
        description: RolloutPolicy {{ $labels.policy }} is {{ $labels.phase }}.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchrollouthalted
        summary: A revision of a Composition does not reach its XRs.
      expr: max without (instance, pod) (crosswatch_rollout_phase{phase=~"Halted|RolledBack|Invalid|Waiting"})
        > 0
      for: 1m
      labels:
        severity: warning
    - alert: CrosswatchLoops
      annotations:
        description: '{{ $value }} XRs of {{ $labels.controller }} are throttled because
          of an update loop. Their Responsive condition identifies the affected object.'
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchloops
        summary: XRs are in an update loop.
      expr: max without (instance, pod) (crosswatch_circuits_open) > 0
      for: 15m
      labels:
        severity: warning
    - alert: CrosswatchAPIErrors
      annotations:
        description: '{{ $value | humanizePercentage }} of Crosswatch''s API requests
          are throttled, fail with a server error or receive no response.'
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchapierrors
        summary: Crosswatch's API requests are failing.
      expr: |-
        sum without (instance, pod, verb, reason, code) (rate(crosswatch_api_requests_total{code=~"429|5..|<error>"}[5m]))

          / sum without (instance, pod, verb, reason, code) (rate(crosswatch_api_requests_total[5m]))
        > 0.05
      for: 10m
      labels:
        severity: warning
    - alert: CrosswatchPublicationStale
      annotations:
        description: Crosswatch has failed to update at least one DependencyWatchStatus
          for several intervals. This does not affect the reconciliation of XRs.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchpublicationstale
        summary: DependencyWatchStatus objects are stale.
      expr: time() - max without (instance, pod) (crosswatch_publication_success_timestamp_seconds)
        > 5 * max without (instance, pod) (crosswatch_publication_interval_seconds)
      for: 5m
      labels:
        severity: warning
    - alert: CrosswatchMemoryNearLimit
      annotations:
        description: The live heap of {{ $labels.pod }} is {{ $value | humanizePercentage
          }} of its memory limit. Garbage collection will use more CPU, and the pod
          will be OOM-killed at the limit.
        runbook_url: https://github.com/crosswatch-io/crosswatch/blob/main/docs/operate/runbook.md#crosswatchmemorynearlimit
        summary: A Crosswatch replica is close to its memory limit.
      expr: go_gc_heap_live_bytes{job="crosswatch"} / go_gc_gomemlimit_bytes{job="crosswatch"}
        > 0.8
      for: 15m
      labels:
        severity: warning
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  labels:
    app.kubernetes.io/name: crosswatch
  name: crosswatch
  namespace: crossplane-system
spec:
  endpoints:
  - bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
    port: metrics
    scheme: https
    tlsConfig:
      insecureSkipVerify: true
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/name: crosswatch
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  labels:
    app.kubernetes.io/name: crosswatch-rbac-manager
  name: crosswatch-rbac-manager
  namespace: crossplane-system
spec:
  endpoints:
  - bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
    port: metrics
    scheme: https
    tlsConfig:
      insecureSkipVerify: true
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/name: crosswatch-rbac-manager
