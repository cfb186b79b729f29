// Decides the value of each secret, and saves it in the store that nodes and apps read. The lines above define these variables:
//   inputs    Each secret's name, and the value that azd sent. A generated secret also has an initial value and that value's length.
//   deployed  The secrets of nodes that were deployed before the store existed.
//   salt      A random value that identifies the local azd environment, which is called the sender here.
//   unset     The length of the values that azd generates for parameters that the user hasn't set.
resource backup 'Microsoft.App/jobs@2025-07-01' existing = {
  name: backupName
}

#disable-next-line BCP077
var stored = map(backup.listSecrets().value, secret => { name: secret.name, value: secret.value })
var sender = guid(salt)

// A sender that has deployed version 0.7 or earlier has a shorter salt, and still sends the passwords that azd generated for it.
var isEarlierSender = length(salt) != unset

// A secret's history has a digest of each value that it has had, and of the last value from each sender that has changed it.
var states = map(inputs, input => {
  input: input
  digest: guid(input.value)
  isSet: !empty(input.value) && !(length(input.value) == unset && input.value == toLower(input.value))
  current: filter(concat(stored, deployed), secret => secret.name == input.name)[?0].?value ?? ''
  history: json(filter(stored, secret => secret.name == '${input.name}--history')[?0].?value ?? '{"values":[],"senders":{}}')
})

// A secret that isn't generated always takes the sent value. For a generated one, the first matching rule applies:
//   1. If the user hasn't set it, keep the current value, or else use the initial one.
//   2. If there's no other current value, use the sent one.
//   3. If the sender is in the history, use its value only if that has changed, so that it can't undo a teammate's change.
//   4. If azd generated the value for an earlier version, keep the current one.
//   5. Use a value that the secret has never had. Reject any other, which could be either outdated or a rollback.
var decisions = map(states, state => {
  state: state
  value: empty(state.input.initial) ? state.input.value
    : !state.isSet ? (empty(state.current) ? state.input.initial : state.current)
    : empty(state.current) || state.input.value == state.current ? state.input.value
    : contains(state.history.senders, sender) ? (state.history.senders[sender] == state.digest ? state.current : state.input.value)
    : isEarlierSender && length(state.input.value) == state.input.length ? state.current
    : !contains(state.history.values, state.digest) ? state.input.value
    : fail('${state.input.variable} has a value that a later deployment replaced. Remove the setting, or choose a new value.')
})

var updated = flatten(map(decisions, next => [
  { name: next.state.input.name, value: next.value }
  {
    name: '${next.state.input.name}--history'
    value: string(empty(next.state.input.initial) ? next.state.history : {
      values: union(next.state.history.values, [guid(next.state.current), guid(next.value)])
      senders: isEarlierSender || contains(next.state.history.senders, sender) || (next.state.isSet && next.value != next.state.current)
        ? union(next.state.history.senders, { '${sender}': next.state.digest })
        : next.state.history.senders
    })
  }
]))

// Keep the secrets that the AppHost no longer has. Their nodes may still be running, or belong to another branch.
var names = flatten(map(inputs, input => [input.name, '${input.name}--history']))
var others = filter(stored, secret => !contains(names, secret.name))

resource store 'Microsoft.App/jobs@2025-07-01' = {
  name: storeName
  location: location
  tags: { state: 'in use' }
  properties: {
    environmentId: containerAppEnvironmentId
    configuration: {
      triggerType: 'Manual'
      replicaTimeout: 60
      manualTriggerConfig: { parallelism: 1, replicaCompletionCount: 1 }
      secrets: concat(others, updated)
    }
    template: {
      containers: [{ name: 'unused', image: 'mcr.microsoft.com/azurelinux/base/core:3.0', command: ['/bin/true'] }]
    }
  }
}

output name string = store.name
