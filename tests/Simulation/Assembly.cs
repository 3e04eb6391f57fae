using Gateway.Assertions;

[assembly: HangLimit(HangLimitAttribute.Long)]
