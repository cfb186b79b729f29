// Decides the value of each secret, and saves it in the store that nodes and apps read. The lines above define these variables:
//   inputs    Each secret's name, the value that azd sent, an optional initial value, the length of generated values, and error text.
//   deployed  The secrets of nodes that were deployed before the store existed.
//   force     The codes that allow rejected values, separated by commas.
//   unset     The length of the values that azd generates for parameters that the user hasn't set.
resource backup 'Microsoft.App/jobs@2025-07-01' existing = {
  name: backupName
}

#disable-next-line BCP077
var stored = map(backup.listSecrets().value, secret => { name: secret.name, value: secret.value })

// Azure can't call a list function in a lambda, and Bicep inlines the variables that contain one. Pass them in as a lambda's argument.
// A secret's history has a digest of the previous value for each change.
var states = flatten(map([{ stored: stored, all: concat(stored, deployed) }], known => map(inputs, input => {
  input: input
  isPlaceholder: length(input.value) == unset && input.value == toLower(input.value) && input.length > 0
  current: filter(known.all, secret => secret.name == input.name)[?0].?value ?? ''
  history: json(filter(known.stored, secret => secret.name == '${input.name}--history')[?0].?value ?? '[]')
})))

// A secret that the user hasn't set keeps its value. A code includes the number of changes, so it allows only one of them.
var proposals = map(states, state => {
  state: state
  code: '${state.input.name}:${length(state.history)}'
  value: !empty(state.input.initial) && (empty(state.input.value) || state.isPlaceholder)
    ? (empty(state.current) ? state.input.initial : state.current)
    : state.input.value
})

// Reject a change that the user might not have intended. A placeholder is rejected if an image or app would use it as the secret.
var decisions = map(proposals, next => {
  input: next.state.input
  value: next.value
  history: concat(next.state.history, empty(next.state.current) || next.value == next.state.current ? [] : [guid(next.state.current)])
  problem: next.state.isPlaceholder && empty(next.state.input.initial) ? 'isn\'t set'
    : empty(next.state.current) || next.value == next.state.current || contains(split(force, ','), next.code) ? ''
    : contains(next.state.history, guid(next.value)) ? 'has a value that a later deployment replaced (code ${next.code})'
    : next.state.input.length > 0 && length(next.value) == next.state.input.length
      ? 'differs from the stored secret, and has ${next.state.input.length} characters like a value that azd generated (code ${next.code})'
      : ''
})

var advice = 'To deploy a value that has a code anyway, set AZURE_REDISSTORE_FORCE to that code. Separate several codes with commas.'
var updated = flatten(map([{ all: decisions }], result => empty(filter(result.all, one => !empty(one.problem)))
  ? flatten(map(result.all, one => [
      { name: one.input.name, value: one.value }
      { name: '${one.input.name}--history', value: string(one.history) }
    ]))
  : fail(join(concat(
      map(filter(result.all, one => !empty(one.problem)), one => '${one.input.variable} ${one.problem}. ${one.input.remedy}'),
      [advice]
    ), ' '))))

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
