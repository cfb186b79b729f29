using System.Reflection;
using Xunit.Sdk;

namespace Xunit;

/// <summary>
/// Provides a row of a theory that belongs to the nightly tier. Use it instead of <see cref="InlineDataAttribute"/> for the slow variants
/// of a behavior, and keep at least one row that always runs.
/// </summary>
/// <remarks>A test filter can't select rows, so the test scripts set <c>TEST_SKIP_NIGHTLY</c> to leave these out.</remarks>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class NightlyDataAttribute(params object?[] row) : DataAttribute
{
    public override IEnumerable<object?[]> GetData(MethodInfo testMethod) =>
        Environment.GetEnvironmentVariable("TEST_SKIP_NIGHTLY") is null ? [row] : [];
}
