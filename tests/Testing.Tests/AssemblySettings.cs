// Each test or test class starts its own servers, so parallel tests would only slow each other down on a small machine.
[assembly: CollectionBehavior(DisableTestParallelization = true)]
