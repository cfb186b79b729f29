using System.Runtime.InteropServices;

namespace RaftNode.Commands.HyperLogLogs;

/// <summary>
/// Estimates cardinality from HyperLogLog registers by using Otmar Ertl's algorithm. See https://arxiv.org/abs/1702.01284
/// </summary>
internal static class CardinalityEstimate
{
    /// <summary>The bias correction constant, 1 / (2 ln 2).</summary>
    private const double Alpha = 0.721347520444481703680;

    /// <summary>Estimates the number of distinct elements.</summary>
    /// <param name="registers">The unpacked registers, one byte each.</param>
    public static long Of(ReadOnlySpan<byte> registers)
    {
        Span<int> histogram = stackalloc int[DenseRegisters.EndValue];
        Count(registers, histogram);
        double count = DenseRegisters.Count;
        var sum = count * Tau((count - histogram[ElementHash.ValueBits + 1]) / count);
        for (var value = ElementHash.ValueBits; value > 0; value--)
        {
            sum = (sum + histogram[value]) * 0.5;
        }

        sum += count * Sigma(histogram[0] / count);
        return (long)Math.Round(Alpha * count * count / sum, MidpointRounding.AwayFromZero);
    }

    /// <summary>Builds a histogram of the register values.</summary>
    private static void Count(ReadOnlySpan<byte> registers, Span<int> histogram)
    {
        // Use a separate histogram for each byte lane. Adjacent registers often have the same value, and incrementing one shared counter
        // would create a data dependency that stalls the CPU.
        Span<int> counts = stackalloc int[sizeof(ulong) * DenseRegisters.EndValue];
        counts.Clear();
        var zeros = 0;
        foreach (var group in MemoryMarshal.Cast<byte, ulong>(registers))
        {
            if (group == 0)
            {
                zeros += sizeof(ulong);
                continue;
            }

            for (var i = 0; i < sizeof(ulong); i++)
            {
                counts[(i * DenseRegisters.EndValue) + (byte)(group >> (i * 8))]++;
            }
        }

        histogram.Clear();
        histogram[0] = zeros;
        for (var i = 0; i < counts.Length; i++)
        {
            histogram[i % DenseRegisters.EndValue] += counts[i];
        }
    }

    private static double Sigma(double x)
    {
        if (x == 1)
        {
            return double.PositiveInfinity;
        }

        var (sum, previous, factor) = (x, double.NaN, 1.0);
        while (sum != previous)
        {
            x *= x;
            previous = sum;
            sum += x * factor;
            factor += factor;
        }

        return sum;
    }

    private static double Tau(double x)
    {
        if (x is 0 or 1)
        {
            return 0;
        }

        var (sum, previous, factor) = (1 - x, double.NaN, 1.0);
        while (sum != previous)
        {
            x = Math.Sqrt(x);
            previous = sum;
            factor *= 0.5;
            sum -= (1 - x) * (1 - x) * factor;
        }

        return sum / 3;
    }
}
