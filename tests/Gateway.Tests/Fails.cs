namespace Gateway.Tests;

/// <summary>Constraints for operations that must fail.</summary>
internal static class Fails
{
    public static NUnit.Framework.Constraints.Constraint With(ErrorCode code, string words = "") =>
        Throws.InstanceOf<OperationException>().With.Property(nameof(OperationException.Code)).EqualTo(code).And.Message.Contains(words);
}
