using System.Reflection;
using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.UserSecrets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using RedisTopologies.Hosting.Planning.LocalMachine;
using RedisTopologies.Hosting.Publishing.Deployment.Ownership;

// The pipeline API is experimental, but it's the only way to extend 'aspire deploy'.
#pragma warning disable ASPIREPIPELINES001, ASPIREPIPELINES004

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>Provides a running pipeline step with access to settings, command-line tools, progress reporting and prompts.</summary>
internal sealed class DeploymentContext(IDistributedApplicationBuilder builder, PipelineStepContext step)
{
    public DistributedApplicationModel Model => step.Model;

    public IServiceProvider Services => step.Services;

    public DistributedApplicationExecutionContext ExecutionContext => step.ExecutionContext;

    public ILogger Logger => step.Logger;

    public CancellationToken CancellationToken => step.CancellationToken;

    public IConfiguration Configuration => Services.GetRequiredService<IConfiguration>();

    public DeploymentSettings Settings => new(Configuration);

    public DeploymentTools Tools { get; } = new(step.Services.GetService<ProcessRunner>() ?? ProcessRunner.Default, step.CancellationToken);

    /// <summary>
    /// Gets the time provider used for polling. Tests can override it by registering a keyed service with this type as the key.
    /// </summary>
    public TimeProvider Time => Services.GetKeyedService<TimeProvider>(typeof(DeploymentContext)) ?? TimeProvider.System;

    /// <summary>
    /// Gets a value indicating whether the user can respond to prompts. Without a connection to the Aspire CLI, a prompt would wait
    /// forever.
    /// </summary>
    public bool IsInteractive => Interaction.IsAvailable && Configuration["ASPIRE_BACKCHANNEL_PATH"] is not null;

    public EnvironmentNames Names => new(Services);

    public DeploymentOwner Owner => new(Names.Environment, Settings.Id ?? DefaultId);

    /// <summary>
    /// Gets a hash of the AppHost's name and user secrets ID, which are the same in every clone. An AppHost without that ID is identified
    /// by its directory.
    /// </summary>
    private string DefaultId => PublishedName.GetHash($"{builder.Environment.ApplicationName}/"
        + (builder.AppHostAssembly?.GetCustomAttribute<UserSecretsIdAttribute>()?.UserSecretsId ?? builder.AppHostDirectory));

    private IInteractionService Interaction => Services.GetRequiredService<IInteractionService>();

    /// <summary>Returns the output directory for a deployment target.</summary>
    public string GetDirectory(string target) =>
        Path.Combine(Services.GetRequiredService<IPipelineOutputService>().GetOutputDirectory(), Names.AddSuffix(target));

    /// <summary>Adds a line to the summary that the Aspire CLI prints at the end.</summary>
    public void Summarize(string subject, string text) => step.Summary.Add(subject, text);

    /// <summary>Runs an action and reports its progress as a task of the current pipeline step.</summary>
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

    /// <summary>Prompts the user to choose an option. Returns the option's key, or null if the user cancels.</summary>
    public async Task<string?> ChooseAsync(string prompt, IReadOnlyList<KeyValuePair<string, string>> options)
    {
        var input = new InteractionInput
        {
            Name = "target", Label = prompt, InputType = InputType.Choice, Options = options, Required = true,
        };
        var response = await Interaction.PromptInputAsync(prompt, null, input, cancellationToken: CancellationToken).ConfigureAwait(false);
        return response.Data?.Value;
    }

    /// <summary>Returns whether the user confirms a destructive action, either with <c>--yes</c> or at a prompt.</summary>
    public async Task<bool> ConfirmAsync(string prompt)
    {
        if (Services.GetRequiredService<IOptions<PipelineOptions>>().Value.SkipConfirmation)
        {
            return true;
        }

        // Use a notification because the Aspire CLI doesn't support message boxes.
        var options = new NotificationInteractionOptions { Intent = MessageIntent.Confirmation, ShowSecondaryButton = true };
        return IsInteractive
            && (await Interaction.PromptNotificationAsync("Confirm", prompt, options, CancellationToken).ConfigureAwait(false)).Data;
    }
}
