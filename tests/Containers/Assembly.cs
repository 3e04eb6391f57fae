using Gateway.Assertions;

[assembly: NonParallelizable]
[assembly: HangLimit(HangLimitAttribute.Long)]
