using System.Buffers.Binary;

namespace RaftNode.Commands.HyperLogLogs;

/// <summary>
/// Implements PFSELFTEST. The test verifies that registers retain their values, that estimates are within the expected error, and that the
/// sparse and dense encodings agree.
/// </summary>
internal static class HyperLogLogSelfTest
{
    private const int RegisterRounds = 100;
    private const int Elements = 10_000_000;

    /// <summary>The maximum allowed estimation error, as a multiple of the standard error.</summary>
    private const int MaxErrors = 6;

    /// <summary>Runs the self-test. Returns a description of the first failure, or null if the test passes.</summary>
    public static string? Run(Random random, int sparseMaxBytes) => TestRegisters(random) ?? TestEstimates(random, sparseMaxBytes);

    private static string? TestRegisters(Random random)
    {
        var expected = new byte[DenseRegisters.Count];
        var unpacked = new byte[DenseRegisters.Count];
        for (var round = 0; round < RegisterRounds; round++)
        {
            var registers = new byte[DenseRegisters.Bytes];
            for (var i = 0; i < expected.Length; i++)
            {
                expected[i] = (byte)random.Next(DenseRegisters.EndValue);
                DenseRegisters.Raise(registers, i, expected[i]);
            }

            DenseRegisters.Unpack(registers, unpacked);
            if (expected.AsSpan().CommonPrefixLength(unpacked) is var same && same < expected.Length)
            {
                return $"Register {same} should be {expected[same]} but is {unpacked[same]}";
            }
        }

        return null;
    }

    private static string? TestEstimates(Random random, int sparseMaxBytes)
    {
        var dense = new byte[DenseRegisters.Bytes];
        var sparse = new byte[DenseRegisters.Bytes];
        var length = SparseRegisters.WriteEmpty(sparse);
        var isSparse = true;
        var seed = random.NextInt64();
        var element = new byte[sizeof(long)];
        var checkpoint = 1;
        for (var count = 1; count <= Elements; count++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(element, count ^ seed);
            var hash = ElementHash.Of(element);
            DenseRegisters.Raise(dense, hash.Register, hash.Value);
            isSparse = isSparse
                && SparseRegisters.Raise(sparse, ref length, hash.Register, hash.Value, sparseMaxBytes) != RegisterChange.NeedsDense;
            if (count != checkpoint)
            {
                continue;
            }

            if (CheckEstimate(dense, isSparse ? sparse.AsSpan(0, length) : default, count, sparseMaxBytes) is { } error)
            {
                return error;
            }

            checkpoint *= 10;
        }

        return null;
    }

    private static string? CheckEstimate(ReadOnlySpan<byte> dense, ReadOnlySpan<byte> sparse, int count, int sparseMaxBytes)
    {
        var registers = new byte[DenseRegisters.Count];
        DenseRegisters.Unpack(dense, registers);
        var estimate = CardinalityEstimate.Of(registers);
        if (sparse.IsEmpty && count < sparseMaxBytes / 2)
        {
            return "sparse encoding not used";
        }

        Array.Clear(registers);
        if (!sparse.IsEmpty && (!SparseRegisters.TryMergeInto(sparse, registers) || CardinalityEstimate.Of(registers) != estimate))
        {
            return "dense/sparse disagree";
        }

        // With 10 elements, allow an error of 1, because two elements can hash to the same register.
        var standardError = 1.04 / Math.Sqrt(DenseRegisters.Count);
        var maxError = count == 10 ? 1 : Math.Ceiling(standardError * MaxErrors * count);
        return Math.Abs(estimate - count) > maxError ? $"Too big error. card:{count} abserr:{Math.Abs(estimate - count)}" : null;
    }
}
