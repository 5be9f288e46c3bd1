-- Copyright The Crosswatch Authors
-- SPDX-License-Identifier: Apache-2.0
--
-- An Argo CD health check for XRs, claims, XRDs, packages, Operations and RolloutPolicies, with the same
-- result as kstatus. It uses only Lua's base functions, so it does not need useOpenLibs.

local function fields(value)
  return type(value) == "table" and value or {}
end

local metadata, spec, status = fields(obj.metadata), fields(obj.spec), fields(obj.status)

local function condition(conditionType)
  for _, c in ipairs(fields(status.conditions)) do
    if c.type == conditionType then
      return c
    end
  end
  return {}
end

local function result(health, cause)
  return { status = health, message = cause.message or cause.reason or "" }
end

if metadata.deletionTimestamp then
  return { status = "Progressing", message = "The object is being deleted" }
end
if type(status.observedGeneration) == "number" and status.observedGeneration ~= metadata.generation then
  return { status = "Progressing", message = "The latest spec has not been reconciled yet" }
end
if condition("Reconciling").status == "True" then
  return result("Progressing", condition("Reconciling"))
end
if condition("Stalled").status == "True" then
  return result("Degraded", condition("Stalled"))
end

-- A rollout must not block the sync that would repair it, so it only supplies the message.
if obj.kind == "RolloutPolicy" and condition("RolledOut").status then
  return result("Healthy", condition("RolledOut"))
end

local ready, synced = condition("Ready"), condition("Synced")

-- A wildcard can also match managed resources. They have no status at first, and stay Ready when an
-- update fails. An XR or claim with the same spec fields has a Healthy condition.
if spec.forProvider and spec.providerConfigRef and not condition("Healthy").status then
  local failing = synced.status == "False" and synced.reason ~= "ReconcilePaused"
  if ready.status ~= "True" then
    -- Synced is also False while a new resource waits for its references.
    return result("Progressing", failing and synced or ready)
  elseif failing then
    return result("Degraded", synced)
  elseif condition("LastAsyncOperation").status == "False" then
    -- Upjet reports Synced=True while it retries a failed operation.
    return result("Progressing", condition("LastAsyncOperation"))
  end
end

if ready.status and ready.status ~= "True" then
  return result("Progressing", ready)
end
return result("Healthy", ready)
