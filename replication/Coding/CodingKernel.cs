namespace Gateway.Replication.Coding;

/// <summary>The instructions that apply a <see cref="CodingMatrix"/>, from the slowest to the fastest. All give the same bytes.</summary>
internal enum CodingKernel
{
    /// <summary>One byte at a time.</summary>
    Scalar,

    /// <summary>Table lookups in vectors of 128 bits, as on ARM.</summary>
    Portable,

    Avx2,

    /// <summary>Affine transformations in vectors of 512 bits.</summary>
    Gfni,
}
