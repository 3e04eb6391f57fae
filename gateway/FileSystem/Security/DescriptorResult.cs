namespace Gateway.FileSystem.Security;

/// <summary><see cref="Descriptor"/> is set when the status is Ok.</summary>
public readonly record struct DescriptorResult(FileStatus Status, SecurityDescriptor? Descriptor);
