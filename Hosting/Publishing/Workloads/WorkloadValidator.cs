using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Model;

namespace RedisTopologies.Hosting.Publishing.Workloads;

/// <summary>Validates workload options, so that a mistake is reported before any file is written or applied.</summary>
internal static partial class WorkloadValidator
{
    private const int MatchTimeout = 10_000;

    /// <summary>The shortest grace period, which a graceful failover and a shutdown need.</summary>
    private const int MinGracePeriodSeconds = 60;

    /// <summary>The longest grace period that the agent's API token is certain to outlast. Some clusters limit tokens to one day.</summary>
    private const int MaxGracePeriodSeconds = 4 * 60 * 60;

    /// <summary>Throws if an option is invalid.</summary>
    /// <param name="options">The options to validate.</param>
    /// <param name="prefix">The text that precedes the option's name in the error message.</param>
    /// <exception cref="DistributedApplicationException">An option is invalid.</exception>
    public static void Validate(WorkloadOptions options, string prefix)
    {
        const string Cores = "a number of CPU cores. Use a value such as 2, 0.5 or 500m";
        const string Size = "a size. Use a value such as 512Mi or 2Gi";
        const string Image = "an image name. Use a value such as team/app:1";
        const string Name = "a Kubernetes name. Use lowercase letters, digits, hyphens and periods";
        const string Namespace = "the name of a namespace. Use lowercase letters, digits and hyphens";

        Check(nameof(options.CpuRequest), [options.CpuRequest], text => Quantity.ParseCores(text) is not null, Cores);
        Check(nameof(options.CpuLimit), [options.CpuLimit], text => Quantity.ParseCores(text) is not null, Cores);
        Check(nameof(options.MemoryRequest), [options.MemoryRequest], text => Quantity.ParseBytes(text) is not null, Size);
        Check(nameof(options.MemoryLimit), [options.MemoryLimit], text => Quantity.ParseBytes(text) is not null, Size);
        Check(nameof(options.StorageSize), [options.StorageSize], text => Quantity.ParseBytes(text) is not null, Size);
        Check(nameof(options.StorageClass), [options.StorageClass], IsObjectName, Name);
        Check(nameof(options.ImagePullSecrets), options.ImagePullSecrets, IsObjectName, Name);
        Check(nameof(options.ClientNamespaces), options.ClientNamespaces, DnsLabel().IsMatch, Namespace);
        Check(nameof(options.ScraperNamespaces), options.ScraperNamespaces, DnsLabel().IsMatch, Namespace);
        Check(nameof(options.RuntimeImage), [options.RuntimeImage], ImageName().IsMatch, Image);
        Check(nameof(options.AgentImage), [options.AgentImage], ImageName().IsMatch, Image);
        Check(nameof(options.ExporterImage), [options.ExporterImage], ImageName().IsMatch, Image);
        Check(nameof(options.CollectorImage), [options.CollectorImage], ImageName().IsMatch, Image);
        Check(nameof(options.NodeSelector), options.NodeSelector.Keys, IsLabelKey, "a label key. Use a key such as kubernetes.io/arch");
        Check(nameof(options.NodeSelector), options.NodeSelector.Values, IsLabelValue, "a label value. Use letters, digits and -_.");
        Check(
            nameof(options.Tolerations),
            options.Tolerations,
            IsToleration,
            "a toleration. Use key[=value][:effect], where the effect is NoSchedule, PreferNoSchedule or NoExecute");

        FailIf(options.MinMachines < 1, nameof(options.MinMachines), "the number must be at least 1");
        FailIf(
            options.GracePeriodSeconds is < MinGracePeriodSeconds or > MaxGracePeriodSeconds,
            nameof(options.GracePeriodSeconds),
            $"the number must be from {MinGracePeriodSeconds} to {MaxGracePeriodSeconds}");
        FailIf(options.RunAsUser < 1, nameof(options.RunAsUser), "the ID must be at least 1. To run as root, set Restricted to false");
        FailIf(
            options is { MinMachines: > 1, RequireSpread: false },
            nameof(options.MinMachines),
            "a minimum can't be enforced while RequireSpread is false. Remove one of the two options");
        FailIf(
            Quantity.ParseCores(options.CpuRequest) > Quantity.ParseCores(options.CpuLimit),
            nameof(options.CpuRequest),
            $"{options.CpuRequest} exceeds the CpuLimit of {options.CpuLimit}. Lower the request or raise the limit");
        FailIf(
            Quantity.ParseBytes(options.MemoryRequest) > Quantity.ParseBytes(options.MemoryLimit),
            nameof(options.MemoryRequest),
            $"{options.MemoryRequest} exceeds the MemoryLimit of {options.MemoryLimit}. Lower the request or raise the limit");

        void Check(string option, IEnumerable<string?> values, Func<string, bool> isValid, string expected)
        {
            foreach (var value in values.OfType<string>())
            {
                FailIf(!isValid(value), option, $"'{value}' is not {expected}");
            }
        }

        void FailIf(bool isInvalid, string option, string error)
        {
            if (isInvalid)
            {
                throw new DistributedApplicationException($"{prefix}{option}: {error.TrimEnd('.')}.");
            }
        }
    }

    public static bool IsObjectName(string text) => text.Split('.').All(DnsLabel().IsMatch);

    private static bool IsToleration(string text) =>
        Toleration.Parse(text) is (var key, var value, null or "NoSchedule" or "PreferNoSchedule" or "NoExecute")
        && IsLabelKey(key) && IsLabelValue(value ?? string.Empty);

    private static bool IsLabelKey(string text) => text.Split('/') switch
    {
        [var name] => LabelName().IsMatch(name),
        [var domain, var name] => IsObjectName(domain) && LabelName().IsMatch(name),
        _ => false,
    };

    private static bool IsLabelValue(string text) => text.Length == 0 || LabelName().IsMatch(text);

    [GeneratedRegex(@"^[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?\z", RegexOptions.None, MatchTimeout)]
    private static partial Regex DnsLabel();

    [GeneratedRegex(@"^[A-Za-z0-9](?:[-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?\z", RegexOptions.None, MatchTimeout)]
    private static partial Regex LabelName();

    [GeneratedRegex(@"^[A-Za-z0-9][-_.:/@A-Za-z0-9]*\z", RegexOptions.None, MatchTimeout)]
    private static partial Regex ImageName();
}
