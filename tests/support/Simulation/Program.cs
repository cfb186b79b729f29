using Simulation;

return new SimulationCommand(args).Run();
