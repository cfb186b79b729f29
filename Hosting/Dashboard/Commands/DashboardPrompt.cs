using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Drills.Confirming;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>Asks a drill's question in a dialog of the dashboard.</summary>
internal static class DashboardPrompt
{
    /// <summary>Returns the prompt, or null if there is no dashboard or the command's caller can't answer.</summary>
    public static DrillPrompt? Create(IServiceProvider services) =>
        services.GetRequiredService<IInteractionService>() is { IsAvailable: true } interaction
            ? (question, cancellationToken) => AskAsync(interaction, question, cancellationToken)
            : null;

    private static async Task<IReadOnlySet<int>?> AskAsync(
        IInteractionService interaction, DrillQuestion question, CancellationToken cancellationToken)
    {
        // The dialog has no headings, and shows a description below its input. The last action of each kind therefore explains the kind.
        var inputs = question.Actions.Select((action, index) => new InteractionInput
        {
            Name = $"action-{index}",
            Label = action.Text,
            Description = action.Kind == question.Actions.ElementAtOrDefault(index + 1)?.Kind ? null : action.Heading.Replace(':', '.'),
            InputType = InputType.Boolean,
            Value = bool.TrueString,
        });
        var options = new InputsDialogInteractionOptions { PrimaryButtonText = "Save and run drill" };
        var result = await interaction.PromptInputsAsync(DrillQuestion.Title, question.Warning, [.. inputs], options, cancellationToken)
            .ConfigureAwait(false);
        return result.Data?.Index().Where(one => bool.TryParse(one.Item.Value, out var isChecked) && isChecked)
            .Select(one => one.Index).ToHashSet();
    }
}
