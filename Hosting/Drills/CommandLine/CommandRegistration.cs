using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace RedisTopologies.Hosting.Drills.CommandLine;

/// <summary>Makes an AppHost that was started with <c>--drill</c> run one drill and exit.</summary>
internal static class CommandRegistration
{
    /// <summary>The Aspire setting that lets the dashboard prompt for a missing parameter, which would block the start.</summary>
    private const string InteractivitySetting = "ASPIRE_INTERACTIVITY_ENABLED";

    /// <summary>Registers the command once, if it was requested. The process exits here if an argument is invalid.</summary>
    public static void AddIfRequested(IDistributedApplicationBuilder builder)
    {
        var options = builder.Services.Select(one => one.ImplementationInstance).OfType<DistributedApplicationOptions>().FirstOrDefault();
        var args = options?.Args is { Length: > 0 } passed ? passed : Environment.GetCommandLineArgs()[1..];
        if (!DrillCommandLine.HasDrill(args) || builder.Services.Any(one => one.ServiceType == typeof(DrillProcess)))
        {
            return;
        }

        var console = DrillConsole.Open(builder.Configuration);
        if (DrillCommandLine.HasHelp(args))
        {
            console.Write(OptionNames.Help);
            Environment.Exit(0);
        }

        var process = new DrillProcess(console);
        var line = process.ExitOnError(() => builder.ExecutionContext.IsRunMode
            ? DrillCommandLine.Parse(args)
            : throw new DistributedApplicationException("A drill runs the application, so it can't be combined with publishing."));
        builder.Configuration.AddInMemoryCollection(process.ExitOnError(line.FindLostSettings));
        builder.Configuration[InteractivitySetting] = bool.FalseString;
        builder.Services.AddSingleton(process).AddSingleton(console);
        builder.Services.AddSingleton<IHostLifetime>(services => new DrillLifetime(services, process, () =>
            new StandaloneDrill(new(line, services.GetService<DrillSlots>()?.All ?? [], builder.AppHostDirectory), console)));
        DeveloperTrust.Add(builder);

        // The last matching rule wins, so the Logging:Console:LogLevel settings still apply.
        builder.Services.PostConfigure<LoggerFilterOptions>(filters =>
            filters.Rules.Insert(0, new("Console", categoryName: null, LogLevel.None, filter: null)));
    }
}
