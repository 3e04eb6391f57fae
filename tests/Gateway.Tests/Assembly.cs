using Gateway.Assertions;

// Most tests wait for a disk, a link or a lease. So several run at the same time, independent of the number of processors.
[assembly: Parallelizable(ParallelScope.Fixtures)]
[assembly: LevelOfParallelism(8)]
[assembly: HangLimit(HangLimitAttribute.Short)]
