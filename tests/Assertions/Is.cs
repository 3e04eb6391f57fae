using NUnit.Framework.Constraints;

namespace Gateway.Assertions;

/// <summary>NUnit's <c>Is</c> with a fast comparison of bytes. NUnit compares them one by one, and takes seconds for a megabyte.</summary>
internal abstract class Is : NUnit.Framework.Is
{
    public static Constraint EqualTo(byte[]? expected) => new EqualBytes(expected);

    private sealed class EqualBytes(byte[]? expected) : Constraint
    {
        public override string Description => new EqualConstraint(expected).Description;

        // NUnit judges everything but equal arrays, and says where they differ.
        public override ConstraintResult ApplyTo<TActual>(TActual actual) =>
            actual is byte[] bytes && expected is not null && bytes.AsSpan().SequenceEqual(expected)
                ? new ConstraintResult(this, actual, isSuccess: true)
                : new EqualConstraint(expected).ApplyTo(actual);
    }
}
