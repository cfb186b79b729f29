using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

// The pipeline API is experimental, but it's the only way to take part in 'aspire deploy'.
#pragma warning disable ASPIREPIPELINES001, ASPIREPIPELINES004

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>The services of a running pipeline step: settings, tools, progress reporting and prompts.</summary>
internal sealed class DeploymentContext(PipelineStepContext step)
{
    public DistributedApplicationModel Model => step.Model;

    public IServiceProvider Services => step.Services;

    public DistributedApplicationExecutionContext ExecutionContext => step.ExecutionContext;

    public ILogger Logger => step.Logger;

    public CancellationToken CancellationToken => step.CancellationToken;

    public IConfiguration Configuration => Services.GetRequiredService<IConfiguration>();

    public DeploymentSettings Settings => new(Configuration);

    public DeploymentTools Tools { get; } = new(step.Services.GetService<CommandRunner>() ?? new CommandRunner(), step.CancellationToken);

    /// <summary>The clock for waits. Tests register their own under this type as the key.</summary>
    public TimeProvider Time => Services.GetKeyedService<TimeProvider>(typeof(DeploymentContext)) ?? TimeProvider.System;

    /// <summary>Whether a prompt can be answered. Without a connection to the Aspire CLI, it would wait forever.</summary>
    public bool IsInteractive => Interaction.IsAvailable && Configuration["ASPIRE_BACKCHANNEL_PATH"] is not null;

    /// <summary>The name of the deployed application, which is the default name of its Compose project.</summary>
    public string ApplicationName => PublishedName.Of(Host.ApplicationName + EnvironmentSuffix);

    private IInteractionService Interaction => Services.GetRequiredService<IInteractionService>();

    private IHostEnvironment Host => Services.GetRequiredService<IHostEnvironment>();

    /// <summary>Keeps the files and the Compose project of <c>--environment Staging</c> apart from those of production.</summary>
    private string EnvironmentSuffix => Host.IsProduction() ? string.Empty : $"-{PublishedName.Of(Host.EnvironmentName)}";

    /// <summary>Returns the folder for the files of a target.</summary>
    public string FolderOf(string target) =>
        Path.Combine(Services.GetRequiredService<IPipelineOutputService>().GetOutputDirectory(), target + EnvironmentSuffix);

    /// <summary>Adds a line to the summary that the Aspire CLI prints at the end.</summary>
    public void Summarize(string subject, string text) => step.Summary.Add(subject, text);

    /// <summary>Runs an action and shows it as a task of the step.</summary>
    public async Task ReportAsync(string title, Func<Task> action)
    {
        var task = await step.ReportingStep.CreateTaskAsync(title, CancellationToken).ConfigureAwait(false);
        await using (task.ConfigureAwait(false))
        {
            var state = CompletionState.CompletedWithError;
            try
            {
                await action().ConfigureAwait(false);
                state = CompletionState.Completed;
            }
            finally
            {
                await task.CompleteAsync(completionState: state, cancellationToken: CancellationToken.None).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Prompts for one of several options and returns its key, or null if the user cancels.</summary>
    public async Task<string?> ChooseAsync(string question, IReadOnlyList<KeyValuePair<string, string>> options)
    {
        var input = new InteractionInput
        {
            Name = "target", Label = question, InputType = InputType.Choice, Options = options, Required = true,
        };
        var answer = await Interaction.PromptInputAsync(question, null, input, cancellationToken: CancellationToken).ConfigureAwait(false);
        return answer.Data?.Value;
    }

    /// <summary>Returns whether the user confirms a destructive action, with <c>--yes</c> or at a prompt.</summary>
    public async Task<bool> ConfirmAsync(string question)
    {
        if (Services.GetRequiredService<IOptions<PipelineOptions>>().Value.SkipConfirmation)
        {
            return true;
        }

        // The Aspire CLI supports notifications and inputs, but no message boxes.
        var options = new NotificationInteractionOptions { Intent = MessageIntent.Confirmation, ShowSecondaryButton = true };
        return IsInteractive
            && (await Interaction.PromptNotificationAsync("Confirm", question, options, CancellationToken).ConfigureAwait(false)).Data;
    }
}
