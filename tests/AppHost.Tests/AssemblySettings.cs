// Each test run starts the whole application, so parallel tests would only slow each other down on a small machine.
[assembly: CollectionBehavior(DisableTestParallelization = true)]
