namespace Gateway.Replication.Coding;

/// <summary>Adds vectors of field elements, and multiplies them by a constant, with one set of instructions.</summary>
internal unsafe interface IFieldVectors<TVector>
    where TVector : unmanaged
{
    /// <summary>The size of a constant in the form that <see cref="Multiply"/> needs.</summary>
    static abstract int FactorBytes { get; }

    /// <summary>Brings a constant into that form.</summary>
    static abstract void Prepare(byte constant, Span<byte> factor);

    static abstract TVector Multiply(TVector vector, byte* factor);

    static abstract TVector Add(TVector left, TVector right);
}
