// Measures what a drill costs, how many planted bugs it finds, how often it raises a false alarm, and what it shows on each topology.
using Drills;

const string Usage = """
    Usage: Drills overhead
           Drills topologies                               Shows what users see when the primary of each topology crashes.
           Drills planted-bugs [NAME...] [OPTIONS]         Drills each bug, or each bug of an app, in the scenario that triggers it.
           Drills false-alarms [RUNS] [NAME...] [OPTIONS]  Drills correct apps, one scenario per run. The default is 100 runs.
           Drills run APP[+BUG...]... [OPTIONS]            Runs full drills.

    The names of the apps and bugs are in tests/apps/Recovery/cases.json.

      --parallel N         The number of drills that run at once. The default is 12.
      --scenarios a,b|all  The scenarios of each drill, or those that false-alarms rotates through.
      --timeout SECONDS    The recovery timeout.
      --busy               Keeps two cores busy.
      --reports DIR        Saves each drill's reports in a subdirectory of DIR.
      --seed N             The seed of the apps' traffic. false-alarms adds 1 for each further run. The default is 1.
    """;

try
{
    switch (args)
    {
        case ["overhead"]:
            await Overhead.RunAsync();
            return 0;
        case ["topologies"]:
            return await Topologies.RunAsync();
        case ["planted-bugs", .. var rest]:
            return await Commands.PlantedBugsAsync(Arguments.Parse(rest));
        case ["false-alarms", .. var rest]:
            return await Commands.FalseAlarmsAsync(Arguments.Parse(rest));
        case ["run", .. var rest]:
            return await Commands.RunAsync(Arguments.Parse(rest));
        case ["app"]:
            await App.RunAsync();
            return 0;
        default:
            throw new ArgumentException("Specify a command.");
    }
}
catch (ArgumentException exception)
{
    await Console.Error.WriteLineAsync($"{exception.Message}\n\n{Usage}");
    return 2;
}
