// Each test has servers of its own or shares those of its class; more than that at a time would only slow each other down on a small
// machine.
[assembly: CollectionBehavior(DisableTestParallelization = true)]
